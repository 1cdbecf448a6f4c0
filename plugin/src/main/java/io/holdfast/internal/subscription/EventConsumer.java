// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.store.SubscriptionStore.Progress;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The application's configuration of a subscription on this node, shared by all instances.
 * Thread-safe.
 */
public record EventConsumer(
    String name,
    int instances,
    FeedFilter filter,
    EventHandling handling,
    EventStore store,
    Selection selection) {

  public EventConsumer(
      String name, int instances, FeedFilter filter, EventHandling handling, EventStore store) {
    this(name, instances, filter, handling, store, new Selection(store, filter));
  }

  EventConsumer with(Selection other) {
    return new EventConsumer(name, instances, filter, handling, store, other);
  }

  /** The same consumer with another number of instances. */
  public EventConsumer among(int number) {
    return new EventConsumer(name, number, filter, handling, store, selection);
  }

  /**
   * Checks that the subscription can be divided by slices.
   *
   * @throws IllegalArgumentException if the filter leaves an instance without slices
   */
  public void requireSlices() {
    for (SliceRange slices : FeedFilter.sliceRanges(instances)) {
      try {
        filter.slices(slices.min(), slices.max());
      } catch (IllegalArgumentException none) {
        throw new IllegalArgumentException(
            "subscription '%s' with %s instances: the filter leaves nothing to the one with slices %s to %s. Start fewer instances, or leave slices(…) out of the filter"
                .formatted(name, instances, slices.min(), slices.max()),
            none);
      }
    }
  }

  public SliceRange slices(int instance) {
    return InstanceSlices.slicesOf(instance, instances);
  }

  /** The number of the instance that handles a stream. */
  public int instanceOf(String streamId) {
    return InstanceSlices.instanceOf(streamId, instances);
  }

  /** The events of one instance. */
  public RangeReads reads(int instance) {
    return new RangeReads(store, selection, slices(instance));
  }

  /**
   * Runs a query for all instances at the same time. The answers are in the order of the instances.
   */
  public <T> CompletionStage<List<T>> forEachInstance(IntFunction<CompletionStage<T>> question) {
    List<CompletableFuture<T>> asked =
        IntStream.range(0, instances)
            .mapToObj(instance -> question.apply(instance).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenApply(done -> asked.stream().map(CompletableFuture::join).toList());
  }

  /** The handler for one instance. */
  public InstanceHandler handler(int instance) {
    return handling
        .transactional()
        .<InstanceHandler>map(
            handler ->
                new TransactionalInstance(
                    instance, instances, handling.calls().around(handler), this::events))
        .orElse(deliveries -> events(deliveries).thenCompose(handling::handle));
  }

  /**
   * Where an instance continues after a crash. If the handler stores the offset, that of the
   * subscription is an old copy.
   */
  public CompletionStage<FeedOffset> offsetOf(
      int instance, Subscription definition, Optional<Progress> reported) {
    InstanceHandler handler = handler(instance);
    return handler.storesOffset()
        ? handler
            .offset()
            .thenApply(stored -> stored.orElseGet(() -> definition.beginningOf(instance)))
        : completedStage(definition.offsetOf(instance, reported));
  }

  /** The events of deliveries. An unreadable or stale one, which comes alone, is read again. */
  private CompletionStage<List<FeedEvent>> events(List<Delivery> deliveries) {
    Delivery last = deliveries.get(deliveries.size() - 1);
    if (last instanceof Delivery.Unreadable) {
      return stored(last.streamId(), last.version(), last.offset());
    }
    List<FeedEvent> known =
        deliveries.stream()
            .filter(Delivery.Given.class::isInstance)
            .map(given -> ((Delivery.Given) given).event())
            .toList();
    if (last instanceof Delivery.Given given && given.isStale()) {
      return stored(last.streamId(), last.version(), last.offset())
          .thenApply(
              now ->
                  now.stream().allMatch(part -> part.event().payload() instanceof ErasedPayload)
                      ? now
                      : known)
          .exceptionally(failure -> known);
    }
    return CompletableFuture.completedFuture(known);
  }

  /** Reads a stored event again and deserializes it; empty if the event is deleted. */
  public CompletionStage<List<FeedEvent>> stored(String streamId, long version, FeedOffset offset) {
    // The filter may select only some parts of the event.
    EventQuery types = new EventQuery(List.of(new EventQuery.Item(filter.eventTypes(), Set.of())));
    ReadStreamOptions itself =
        ReadStreamOptions.all().fromVersion(version).toVersion(version).matching(types);
    return store
        .readStream(streamId, itself)
        .thenApply(read -> FeedEvent.sharing(offset, read.events(), 0));
  }
}
