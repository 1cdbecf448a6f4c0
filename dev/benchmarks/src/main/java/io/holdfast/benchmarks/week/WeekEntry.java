// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call of {@code ./benchmark week}, the stop of an actor, a delivery, a deadline, or the start of
 * an instance.
 *
 * @param at when the call or the deadline was due, in milliseconds since 1970
 * @param millis from then to the answer
 * @param failure {@code null} if the call has succeeded
 * @param events those that the call has sent or that were delivered, as {@code stream/name}; for
 *     the start of an instance, {@code subscription/number}
 */
record WeekEntry(
    long at, String node, Kind kind, long millis, @Nullable String failure, List<String> events) {

  /** A column of the table. */
  enum Subject {
    HOLDFAST,
    DRIVER,
    DRIVER_CONDITIONAL,
    PEER
  }

  enum Kind {
    READY(Subject.HOLDFAST),
    APPEND(Subject.HOLDFAST),
    NEW_STREAM(Subject.HOLDFAST),
    CONTENDED_APPEND(Subject.HOLDFAST),
    READ(Subject.HOLDFAST),
    COMMAND(Subject.HOLDFAST),
    TRANSACTION(Subject.HOLDFAST),
    PERSIST(Subject.HOLDFAST),
    ACTOR_START(Subject.HOLDFAST),
    DURABLE_STATE(Subject.HOLDFAST),
    STOPPED_ACTOR(Subject.HOLDFAST),
    DELIVERY(Subject.HOLDFAST),
    /** Lasts from the event's timestamp to its delivery. */
    QUICK_DELIVERY(Subject.HOLDFAST),
    /** Names the event of the {@link #NEW_STREAM} that has set it. */
    DEADLINE(Subject.HOLDFAST),
    INSTANCE_START(Subject.HOLDFAST),
    DRIVER_WRITE(Subject.DRIVER),
    DRIVER_READ(Subject.DRIVER),
    DRIVER_CONDITIONAL(Subject.DRIVER_CONDITIONAL),
    PEER_PERSIST(Subject.PEER),
    PEER_ACTOR_START(Subject.PEER),
    PEER_STOPPED_ACTOR(Subject.PEER);

    final Subject subject;

    Kind(Subject subject) {
      this.subject = subject;
    }

    boolean isStop() {
      return this == STOPPED_ACTOR || this == PEER_STOPPED_ACTOR;
    }

    boolean isCall() {
      return switch (this) {
        case DELIVERY, QUICK_DELIVERY, DEADLINE, INSTANCE_START -> false;
        default -> !isStop();
      };
    }

    /** Whether its duration counts. No caller waits for {@code ready()}. */
    boolean isTimed() {
      return isCall() && this != READY;
    }
  }

  static String streamOf(String event) {
    return event.substring(0, event.indexOf('/'));
  }
}
