// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.restart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.Nullable;

/** Watches all incarnations of one persistence id, and runs a test's faults in their handlers. */
final class Witness {
  /** The handlers of an actor. */
  enum Point {
    SNAPSHOT_OFFERED,
    EVENT_REPLAYED,
    RECOVERED,
    COMMAND,
    EVENTS_STORED,
    SNAPSHOT_TAKEN,
    SNAPSHOT_STORED,
    EVENTS_DELETED
  }

  /** The exception of a failing handler. */
  static final class Planned extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Planned() {
      super("a planned failure", null, false, /* writableStackTrace= */ false);
    }
  }

  private record Fault(Point point, AtomicInteger passes, Consumer<ActorRef> action) {}

  private final AtomicReference<@Nullable Fault> fault = new AtomicReference<>();
  private final AtomicLong acknowledged = new AtomicLong();
  private final List<Tally> recoveries = new CopyOnWriteArrayList<>();
  private final List<String> violations = new CopyOnWriteArrayList<>();

  static void fail(ActorRef actor) {
    throw new Planned();
  }

  /** Runs the action once, in the handler, when an actor passes the point for the n-th time. */
  void at(Point point, int n, Consumer<ActorRef> action) {
    fault.set(new Fault(point, new AtomicInteger(n), action));
  }

  /** Returns whether the last fault has happened. It does not happen afterwards. */
  boolean disarm() {
    return fault.getAndSet(null) == null;
  }

  void pass(Point point, ActorRef actor) {
    Fault next = fault.get();
    if (next != null
        && next.point() == point
        && next.passes().decrementAndGet() == 0
        && fault.compareAndSet(next, null)) {
      next.action().accept(actor);
    }
  }

  long acknowledged() {
    return acknowledged.get();
  }

  void onStored(long count) {
    acknowledged.accumulateAndGet(count, Math::max);
  }

  void onRecovered(Tally state, long sequenceNr, long acknowledgedAtStart) {
    if (!state.equals(Tally.after(sequenceNr)) || sequenceNr < acknowledgedAtStart) {
      violations.add(
          "recovered %s at sequence number %s, after %s acknowledged events"
              .formatted(state, sequenceNr, acknowledgedAtStart));
    }
    recoveries.add(state);
  }

  List<Tally> recoveries() {
    return recoveries;
  }

  void assertNoWrongState() {
    assertThat(violations).isEmpty();
  }
}
