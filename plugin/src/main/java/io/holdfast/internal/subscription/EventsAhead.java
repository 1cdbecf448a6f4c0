// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.node.RangeReads;
import io.holdfast.internal.subscription.reading.Delivery;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The events that an instance has not handled yet, up to a maximum number. The status shows them as
 * its lag, and {@code awaitHandled} and {@code awaitCaughtUp} learn from them what to wait for.
 *
 * @param events by stream id: the range of unhandled versions, with the time of the last one
 */
public record EventsAhead(Map<String, AwaitedEvents> events, Lag lag, Optional<Delivery> last) {
  private static final int MAX_EVENTS = 10_000;

  /** Reads the events that the feed has for an instance after an offset. */
  public static CompletionStage<EventsAhead> read(RangeReads reads, FeedOffset offset) {
    Counter counter = new Counter(reads.local().clocks().wall().millis());
    return reads
        .scan(offset, counter::add)
        .exceptionallyCompose(failure -> {
          // Such as an offset whose rows of the log are deleted.
          if (Stages.unwrap(failure) instanceof RejectedException) {
            counter.addUnreadable();
            return completedFuture(null);
          }
          return failedFuture(failure);
        })
        .thenApply(done -> counter.result());
  }

  /**
   * Whether the instance has passed an event of a stream. The event must be stored, and must have
   * been so before these events were read. If it is not ahead, it was handled or parked earlier, or
   * the instance never gets it: because of the filter, or because it was deleted.
   *
   * @return false also if this is not known, because there are too many events ahead
   */
  public boolean isPassed(String streamId, long version) {
    AwaitedEvents ahead = events.get(streamId);
    boolean areAllCounted = !lag.atLeast();
    return ahead == null ? areAllCounted : ahead.fromVersion() > version;
  }

  private static final class Counter {
    private final long nowMillis;
    private final Map<String, AwaitedEvents> streams = new HashMap<>();
    private Optional<Delivery> last = Optional.empty();
    private int count;
    private boolean isUnreadable;
    private Duration firstAge = Duration.ZERO;

    Counter(long nowMillis) {
      this.nowMillis = nowMillis;
    }

    /** Returns whether to go on. */
    boolean add(Delivery event) {
      if (event instanceof Delivery.Unreadable) {
        addUnreadable();
        return false;
      }
      long at =
          event instanceof Delivery.Given given ? given.event().event().timestamp() : nowMillis;
      streams.merge(
          event.streamId(),
          new AwaitedEvents(event.streamId(), event.version(), event.version(), at),
          AwaitedEvents::to);
      if (count == 0) {
        firstAge = Duration.ofMillis(Math.max(0, nowMillis - at));
      }
      last = Optional.of(event);
      return ++count < MAX_EVENTS;
    }

    void addUnreadable() {
      count++;
      isUnreadable = true;
    }

    EventsAhead result() {
      Lag counted = new Lag(count, isUnreadable || count == MAX_EVENTS, firstAge);
      return new EventsAhead(streams, counted, last);
    }
  }
}
