// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.Backoff;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.Polling;
import io.holdfast.internal.Retrying;
import io.holdfast.internal.Stages;
import io.holdfast.internal.feed.offset.PassedOffsets;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.OffsetText.RescaledException;
import io.holdfast.internal.subscription.RangeReads;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * Finds the parked events that their instances have passed. Only those may be replayed: after a
 * reset or a rebuild, the instances get the others again by themselves.
 */
final class PassedEvents {
  private static final Backoff PAUSES = Backoff.ofMillis(100, 100);

  private final LocalSubscription local;
  private final Clocks clocks;
  private final Moment began;

  /** The time in which an instance stores its offset after it has parked an event. */
  private final Duration storing;

  PassedEvents(LocalSubscription local) {
    this.local = local;
    this.clocks = local.clocks();
    this.began = clocks.now();
    this.storing = local.registry().settings().heartbeatInterval().multipliedBy(3);
  }

  /** Those of some events that are passed, in the same order. */
  CompletionStage<List<ParkedEvent>> among(List<ParkedEvent> events) {
    Polling polling = new Polling(clocks, PAUSES, storing, Runnable::run);
    Supplier<CompletionStage<Set<ParkedEvent>>> look =
        () -> local.read().thenCompose(definition -> ahead(definition, events));
    return new Retrying(clocks, PAUSES)
        .run(
            () -> polling.until(began, look, this::isSettled),
            (failures, failure) -> failure instanceof RescaledException && hasTime())
        .thenApply(ahead -> events.stream().filter(event -> !ahead.contains(event)).toList());
  }

  /** Whether no instance is about to store an offset after one of these events. */
  private boolean isSettled(Set<ParkedEvent> ahead) {
    Instant recently = Instant.now().minus(storing);
    return local.isClosed()
        || local.definition().paused()
        || ahead.stream().noneMatch(event -> event.parkedAt().isAfter(recently));
  }

  private boolean hasTime() {
    return !local.isClosed() && !clocks.remaining(storing, began).isZero();
  }

  private CompletionStage<Set<ParkedEvent>> ahead(
      Subscription definition, List<ParkedEvent> events) {
    EventConsumer consumer = local.consumer(definition);
    Map<Integer, List<ParkedEvent>> byInstance =
        events.stream()
            .collect(Collectors.groupingBy(event -> consumer.instanceOf(event.streamId())));
    return consumer
        .<List<ParkedEvent>>forEachInstance(
            instance ->
                byInstance.containsKey(instance)
                    ? ahead(definition, instance, byInstance.getOrDefault(instance, List.of()))
                    : completedFuture(List.of()))
        .thenApply(lists -> lists.stream().flatMap(List::stream).collect(Collectors.toSet()));
  }

  private CompletionStage<List<ParkedEvent>> ahead(
      Subscription definition, int instance, List<ParkedEvent> events) {
    EventConsumer consumer = local.consumer(definition);
    return local
        .registry()
        .store()
        .progress(local.name(), instance)
        .thenCompose(reported -> consumer.offsetOf(instance, definition, reported))
        .thenCompose(
            offset -> {
              Map<String, List<ParkedEvent>> doubtful =
                  events.stream()
                      .filter(event -> !PassedOffsets.hasPassed(offset, event))
                      .collect(Collectors.groupingBy(ParkedEvent::streamId));
              return doubtful.isEmpty()
                  ? completedFuture(List.<ParkedEvent>of())
                  : find(consumer, offset, doubtful);
            });
  }

  /** Looks for events in the feed. */
  private CompletionStage<List<ParkedEvent>> find(
      EventConsumer consumer, FeedOffset offset, Map<String, List<ParkedEvent>> events) {
    IntSummaryStatistics slices =
        events.keySet().stream().mapToInt(FeedFilter::sliceOf).summaryStatistics();
    SliceRange range = new SliceRange(slices.getMin(), slices.getMax());
    RangeReads reads = new RangeReads(consumer.store(), consumer.selection(), range);
    Set<ParkedEvent> missing = new HashSet<>();
    events.values().forEach(missing::addAll);
    return Stages.on(
        local.system().executionContext(),
        reads
            .pastUnreadable(offset)
            .mapConcat(
                delivery ->
                    events.getOrDefault(delivery.streamId(), List.of()).stream()
                        .filter(delivery::isParkedAs)
                        .toList())
            .takeWhile(event -> !missing.remove(event) || !missing.isEmpty(), true)
            .runWith(Sink.<ParkedEvent>seq(), local.system()));
  }
}
