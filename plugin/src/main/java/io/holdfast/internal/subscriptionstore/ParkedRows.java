// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscriptionstore;

import static io.holdfast.internal.feed.offset.InstanceSlices.instanceOf;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.retries.TooManyTombstonesException;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The parked events of one subscription, as rows of its store. An event gets a row each time that
 * it is parked; a listing has only the latest. Thread-safe.
 *
 * <p>There is a partition for each instance of the first start, and rows never move: after a change
 * from 2 to 4 instances, instance 3 finds its events in partition 1. So an event's {@code instance}
 * means the partition in a stored row, and the present instance in a listing.
 *
 * <p>The sign of {@code attempts} tells a row's state. If positive, the row waits for an operator.
 * With 0, its event has not failed, and waits for another event, a build or a replay. With -n, it
 * has failed n times, and is still retried (set aside). Users see neither such a row nor the rows
 * behind it as parked.
 *
 * @param definition the present one, or an earlier one. Listings use its number of instances
 * @param confirmName fails if the subscription is deleted or renamed. It follows each read and each
 *     new row: a renaming may have removed rows before the read, or may not copy the new row
 */
public record ParkedRows(
    SubscriptionStore store,
    String name,
    Subscription definition,
    Supplier<CompletionStage<?>> confirmName) {
  private static final int PARALLEL_READS = 8;

  /** Confirms no name. Only for callers that pass no event to a handler. */
  public ParkedRows(SubscriptionStore store, String name, Subscription definition) {
    this(store, name, definition, () -> completedFuture(null));
  }

  private record Key(String streamId, long version, OptionalInt part) {
    static Key of(ParkedEvent event) {
      return new Key(event.streamId(), event.version(), event.part());
    }
  }

  /** Reads the present definition for the rows. */
  public static CompletionStage<ParkedRows> of(SubscriptionStore store, String name) {
    return store.read(name).thenApply(definition -> new ParkedRows(store, name, definition));
  }

  /** All parked events, ordered by instance, stream and version. */
  public CompletionStage<List<ParkedEvent>> all() {
    return withRetried().thenApply(ParkedRows::withoutRetried);
  }

  /** Some of {@link #all}, in the same order, and whether there may be more. */
  public record Listing(List<ParkedEvent> events, boolean orMore) {}

  /** Those of {@link #all} that are among the first {@code limit} rows of their partition. */
  public CompletionStage<Listing> first(int limit) {
    List<Integer> partitions = IntStream.range(0, definition.partitions()).boxed().toList();
    return Stages.results(partitions, partition -> store.firstParked(name, partition, limit + 1))
        .thenCompose(this::confirmed)
        .thenApply(found -> {
          List<ParkedEvent> whole =
              found.stream().flatMap(rows -> wholeEvents(rows, limit)).toList();
          return new Listing(
              withoutRetried(latestOfEach(whole)),
              found.stream().anyMatch(rows -> rows.size() > limit));
        });
  }

  /** Leaves out the event at which the read stopped, since its latest row may be missing. */
  private static Stream<ParkedEvent> wholeEvents(List<ParkedEvent> rows, int limit) {
    if (rows.size() <= limit) {
      return rows.stream();
    }
    ParkedEvent cut = rows.get(limit);
    return rows.stream()
        .filter(row -> row.version() != cut.version() || !row.streamId().equals(cut.streamId()));
  }

  /** Those of {@link #all} in some streams, each up to a version. Reads no other rows. */
  public CompletionStage<List<ParkedEvent>> upTo(Map<String, Long> lastVersions) {
    List<ParkedEvent> rows = Collections.synchronizedList(new ArrayList<>());
    return Stages.atATime(
            PARALLEL_READS,
            List.copyOf(lastVersions.entrySet()),
            last -> storedRows(last.getKey(), 0, last.getValue()).thenAccept(rows::addAll))
        .thenApply(done -> withoutRetried(latestOfEach(rows)));
  }

  /** Like {@link #all}, with the events that are still retried, and those behind them. */
  public CompletionStage<List<ParkedEvent>> withRetried() {
    return listPartitions(0, definition.partitions() - 1);
  }

  public static boolean isRetried(ParkedEvent row) {
    return row.attempts() < 0;
  }

  /** Leaves out retried rows, and all rows of the streams whose first row is retried. */
  private static List<ParkedEvent> withoutRetried(List<ParkedEvent> listed) {
    Map<String, Boolean> isFirstRetried = new HashMap<>();
    listed.forEach(row -> isFirstRetried.putIfAbsent(row.streamId(), isRetried(row)));
    return listed.stream()
        .filter(row -> !isRetried(row) && !isFirstRetried.getOrDefault(row.streamId(), false))
        .toList();
  }

  /** An instance's parked and retried events; empty if too many tombstones prevent the read. */
  public CompletionStage<Optional<List<ParkedEvent>>> ofInstance(int instance) {
    SliceRange slices = InstanceSlices.slicesOf(instance, definition.instances());
    int slicesPerPartition = FeedFilter.NUMBER_OF_SLICES / definition.partitions();
    return listPartitions(slices.min() / slicesPerPartition, slices.max() / slicesPerPartition)
        .thenApply(events -> events.stream().filter(event -> event.instance() == instance).toList())
        .thenApply(Optional::of)
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof TooManyTombstonesException
                ? completedFuture(Optional.empty())
                : failedFuture(failure));
  }

  /** The number of an instance's events among {@link #all}; empty if they cannot be listed. */
  public CompletionStage<OptionalLong> count(int instance) {
    return ofInstance(instance)
        .thenApply(listing -> listing.map(rows -> OptionalLong.of(withoutRetried(rows).size())))
        .thenApply(counted -> counted.orElse(OptionalLong.empty()));
  }

  private CompletionStage<List<ParkedEvent>> listPartitions(int first, int last) {
    List<Integer> partitions = IntStream.rangeClosed(first, last).boxed().toList();
    return Stages.results(partitions, partition -> store.parked(name, partition))
        .thenCompose(this::confirmed)
        .thenApply(found -> latestOfEach(found.stream().flatMap(List::stream).toList()));
  }

  /** The parked events of one stream in a range of versions, both inclusive. */
  public CompletionStage<List<ParkedEvent>> ofStream(
      String streamId, long fromVersion, long toVersion) {
    return storedRows(streamId, fromVersion, toVersion).thenApply(this::latestOfEach);
  }

  private CompletionStage<List<ParkedEvent>> storedRows(
      String streamId, long fromVersion, long toVersion) {
    int partition = instanceOf(streamId, definition.partitions());
    return store
        .parked(name, partition, streamId, fromVersion, toVersion)
        .thenCompose(this::confirmed);
  }

  /** The result of a request, once the name is confirmed. */
  public <T> CompletionStage<T> confirmed(T result) {
    return confirmName.get().thenApply(nameIsValid -> result);
  }

  private List<ParkedEvent> latestOfEach(List<ParkedEvent> rows) {
    Map<Key, ParkedEvent> latest = new LinkedHashMap<>();
    for (ParkedEvent row : rows) {
      latest.merge(
          Key.of(row), row, (one, other) -> one.parkedAt().isAfter(other.parkedAt()) ? one : other);
    }
    return latest.values().stream()
        .map(row -> withInstance(row, instanceOf(row.streamId(), definition.instances())))
        .sorted(
            Comparator.comparingInt(ParkedEvent::instance)
                .thenComparing(ParkedEvent::streamId)
                .thenComparingLong(ParkedEvent::version)
                .thenComparingInt(event -> event.part().orElse(-1)))
        .toList();
  }

  private static ParkedEvent withInstance(ParkedEvent event, int instance) {
    return new ParkedEvent(
        instance,
        event.streamId(),
        event.version(),
        event.offset(),
        event.attempts(),
        event.error(),
        event.parkedAt(),
        event.generation());
  }

  /** Adds a row. Idempotent. */
  public CompletionStage<Void> park(ParkedEvent event) {
    int partition = instanceOf(event.streamId(), definition.partitions());
    return store.park(name, withInstance(event, partition)).thenCompose(this::confirmed);
  }

  /** The rows that an event has now; none if it is not parked. */
  public CompletionStage<List<ParkedEvent>> rowsOf(ParkedEvent event) {
    return storedRows(event.streamId(), event.version(), event.version())
        .thenApply(rows -> rows.stream().filter(row -> Key.of(row).equals(Key.of(event))).toList());
  }

  /** Removes rows of {@link #rowsOf}. Rows that were added since then stay. */
  public CompletionStage<Void> removeRows(List<ParkedEvent> rows) {
    return Stages.all(rows, row -> store.removeParked(name, row));
  }
}
