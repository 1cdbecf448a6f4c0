// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.feed.offset.PassedOffsets;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.RangeReads;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Tells a {@link Replay} which parked events are <em>passed</em>: before their instance's stored
 * offset. Only those may be replayed. For example, event 70 is parked, and a reset moves the offset
 * back to 50. Now 70 is <em>ahead</em>: the instance will get it again, and a replay would double
 * it.
 */
final class PassedEvents {
  private static final Backoff PAUSES = Backoff.ofMillis(100, 100);

  private final LocalSubscription local;
  private final Clocks clocks;
  private final Moment replayBegan;

  /** The time in which an instance stores its offset after it has parked an event. */
  private final Duration maxReportDelay;

  PassedEvents(LocalSubscription local) {
    this.local = local;
    this.clocks = local.clocks();
    this.replayBegan = clocks.now();
    this.maxReportDelay = local.settings().heartbeatInterval().multipliedBy(3);
  }

  /** The passed ones, in order. For a newly parked event, waits until the offset is stored. */
  CompletionStage<List<ParkedEvent>> among(List<ParkedEvent> events) {
    Polling polling = new Polling(clocks, PAUSES, /* timeout= */ maxReportDelay, Runnable::run);
    Supplier<CompletionStage<Optional<Set<ParkedEvent>>>> findAhead =
        () -> local.read().thenCompose(definition -> ahead(definition, events));
    return polling
        .until(replayBegan, findAhead, this::isStable)
        .thenApply(found -> {
          Set<ParkedEvent> ahead =
              found.orElseThrow(
                  () -> new IllegalStateException("the number of instances is changing"));
          return events.stream().filter(event -> !ahead.contains(event)).toList();
        });
  }

  /** False during a handover, and while a running instance may soon pass a newly parked event. */
  private boolean isStable(Optional<Set<ParkedEvent>> ahead) {
    Instant recently = clocks.wall().instant().minus(maxReportDelay);
    boolean noneIsNew =
        ahead.orElse(Set.of()).stream().noneMatch(event -> event.parkedAt().isAfter(recently));
    return local.isClosed() || (ahead.isPresent() && (local.definition().paused() || noneIsNew));
  }

  /** The events that are not passed. There is no set during a handover: offsets are unknown. */
  private CompletionStage<Optional<Set<ParkedEvent>>> ahead(
      Subscription definition, List<ParkedEvent> events) {
    Map<Integer, List<ParkedEvent>> byInstance =
        events.stream()
            .collect(
                Collectors.groupingBy(
                    event -> InstanceSlices.instanceOf(event.streamId(), definition.instances())));
    Set<ParkedEvent> ahead = ConcurrentHashMap.newKeySet();
    return Stages.results(
            definition.instances(),
            instance ->
                addAhead(definition, instance, byInstance.getOrDefault(instance, List.of()), ahead))
        .thenApply(hasOffset -> hasOffset.contains(false) ? Optional.empty() : Optional.of(ahead));
  }

  /** Completes with false if the position of the instance is needed, but not known. */
  private CompletionStage<Boolean> addAhead(
      Subscription definition, int instance, List<ParkedEvent> events, Set<ParkedEvent> ahead) {
    if (events.isEmpty()) {
      return completedFuture(true);
    }
    return local
        .report(instance)
        .thenCompose(reported -> local.progress().read(definition, instance, reported))
        .thenCompose(position ->
            position.isEmpty()
                ? completedFuture(false)
                : addAfterOffset(definition, position.get().offset(), events, ahead)
                    .thenApply(done -> true));
  }

  /** Adds the events that come after an offset. If the offsets do not tell, the feed does. */
  private CompletionStage<Void> addAfterOffset(
      Subscription definition,
      FeedOffset offset,
      List<ParkedEvent> events,
      Set<ParkedEvent> ahead) {
    Set<ParkedEvent> sought = new HashSet<>(events);
    sought.removeIf(event -> PassedOffsets.hasPassed(offset, event));
    if (sought.isEmpty()) {
      return completedFuture(null);
    }
    IntSummaryStatistics slices =
        sought.stream().mapToInt(event -> FeedFilter.sliceOf(event.streamId())).summaryStatistics();
    return new RangeReads(
            local, local.selection(definition), new SliceRange(slices.getMin(), slices.getMax()))
        .ahead(offset, sought)
        .thenAccept(ahead::addAll);
  }
}
