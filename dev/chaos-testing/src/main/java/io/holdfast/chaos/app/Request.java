// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.holdfast.chaos.history.Operation;
import java.util.List;

/** A line to an application process. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Request.Join.class, name = "join"),
  @JsonSubTypes.Type(value = Request.Perform.class, name = "perform"),
  @JsonSubTypes.Type(value = Request.Follow.class, name = "follow"),
  @JsonSubTypes.Type(value = Request.Delivered.class, name = "delivered"),
  @JsonSubTypes.Type(value = Request.MoveClock.class, name = "moveClock")
})
public sealed interface Request {

  /**
   * Join the cluster that one of these nodes belongs to; its own address for a cluster of its own.
   * Answered by {@link Reply.Joined}. A later one stands for the one before.
   */
  record Join(List<String> addresses) implements Request {
    public Join {
      addresses = List.copyOf(addresses);
    }
  }

  /** Answered by {@link Reply.Performed} with the same number. */
  record Perform(long number, Operation operation) implements Request {}

  /**
   * Read the feed from an offset on, for a consumer of that name, which this process must not have
   * already. One {@link Reply.Delivery} after the other is sent, each when the one before is {@link
   * Delivered}.
   *
   * @param offset empty for the beginning
   * @param limit after how many events it is interrupted
   */
  record Follow(String consumer, Reading reading, String offset, long limit) implements Request {}

  /** The query that a consumer runs. */
  enum Reading {
    /** The events of streams, without an end. */
    FEED,
    /** The events of streams and actors, up to the present. */
    REBUILD,
    /** The changes of durable states, without an end. */
    CHANGES
  }

  /** The {@link Reply.Delivery} of that number is recorded. */
  record Delivered(long number) implements Request {}

  /**
   * From now on the process stores by a clock that begins so much before the system's.
   *
   * @param percent how fast it goes: 100 as the system's, 0 not at all, below 0 backwards
   */
  record MoveClock(long aheadMillis, int percent) implements Request {}
}
