// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Outcome;
import java.util.List;
import java.util.Set;

/** A line from an application process. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Reply.Listening.class, name = "listening"),
  @JsonSubTypes.Type(value = Reply.Joined.class, name = "joined"),
  @JsonSubTypes.Type(value = Reply.Hosting.class, name = "hosting"),
  @JsonSubTypes.Type(value = Reply.Ending.class, name = "ending"),
  @JsonSubTypes.Type(value = Reply.Performed.class, name = "performed"),
  @JsonSubTypes.Type(value = Reply.Delivery.class, name = "delivery"),
  @JsonSubTypes.Type(value = Reply.FollowEnded.class, name = "followEnded"),
  @JsonSubTypes.Type(value = Reply.Finished.class, name = "finished"),
  @JsonSubTypes.Type(value = Reply.Expired.class, name = "expired")
})
public sealed interface Reply {

  /** The process has begun; other nodes reach it at that address. */
  record Listening(String address) implements Reply {}

  /** It is a member of the cluster, and an append could succeed. */
  record Joined() implements Reply {}

  /**
   * The process's view of the cluster; sent when it changes.
   *
   * @param shards of the event store that it hosts
   * @param oldest whether it is the oldest member
   * @param members how many there are, if all are up and reachable; otherwise 0
   */
  record Hosting(Set<String> shards, boolean oldest, int members) implements Reply {
    public Hosting {
      shards = Set.copyOf(shards);
    }
  }

  /** The process is about to end. */
  record Ending(String cause) implements Reply {}

  record Performed(long number, Outcome outcome) implements Reply {}

  /**
   * The events that a consumer received since its last delivery. The answer is {@link
   * Request.Delivered}.
   *
   * @param offset after the last of them; empty of a consumer that keeps it itself
   */
  record Delivery(long number, String consumer, List<Item> items, String offset) implements Reply {
    public Delivery {
      items = List.copyOf(items);
    }
  }

  record Item(String stream, Event event) {}

  /** A consumer gets nothing more from this process. */
  record FollowEnded(String consumer, String reason) implements Reply {}

  /** A finite read has come to its end. */
  record Finished(String consumer) implements Reply {}

  /** A consumer's offset has expired. */
  record Expired(String consumer) implements Reply {}
}
