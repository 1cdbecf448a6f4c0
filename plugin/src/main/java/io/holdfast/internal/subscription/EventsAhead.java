// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.feed.FeedOffset;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The events that an instance has not handled yet, up to a maximum number.
 *
 * @param events those of each stream that has any, by stream id. The time is that of the last one
 */
public record EventsAhead(Map<String, AwaitedEvents> events, Lag lag) {
  private static final int MAX_EVENTS = 10_000;

  /** Reads the events that the feed has for an instance after an offset. */
  public static CompletionStage<EventsAhead> read(
      ActorSystem<?> system,
      EventConsumer consumer,
      int instance,
      FeedOffset offset,
      InstantSource clock) {
    return consumer
        .reads(instance)
        .current(offset)
        .take(MAX_EVENTS)
        .map(waiting -> Optional.of(waiting).filter(any -> !(any instanceof Delivery.Unreadable)))
        // Such as an offset whose rows of the log are deleted.
        .recover(RejectedException.class, Optional::empty)
        .runFold(new Counter(clock.millis()), Counter::add, system)
        .thenApplyAsync(Counter::result, system.executionContext());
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
    return ahead == null ? !lag.atLeast() : ahead.fromVersion() > version;
  }

  private static final class Counter {
    private final long nowMillis;
    private final Map<String, AwaitedEvents> streams = new HashMap<>();
    private int events;
    private boolean isUnreadable;
    private Duration time = Duration.ZERO;

    Counter(long nowMillis) {
      this.nowMillis = nowMillis;
    }

    /**
     * @param event empty if it cannot be deserialized
     */
    Counter add(Optional<Delivery> event) {
      events++;
      isUnreadable = event.isEmpty();
      event.ifPresent(
          known -> {
            long at =
                known instanceof Delivery.Given given
                    ? given.event().event().timestamp()
                    : nowMillis;
            streams.merge(
                known.streamId(),
                new AwaitedEvents(known.streamId(), known.version(), known.version(), at),
                AwaitedEvents::to);
            if (events == 1) {
              time = Duration.ofMillis(Math.max(0, nowMillis - at));
            }
          });
      return this;
    }

    EventsAhead result() {
      return new EventsAhead(streams, new Lag(events, isUnreadable || events == MAX_EVENTS, time));
    }
  }
}
