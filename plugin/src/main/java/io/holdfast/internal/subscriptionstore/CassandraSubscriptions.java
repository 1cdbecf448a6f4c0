// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscriptionstore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.subscriptions.InstanceRow;
import io.holdfast.internal.cassandra.subscriptions.ParkedEventsTable;
import io.holdfast.internal.cassandra.subscriptions.ParkedEventsTable.ParkedRow;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionInstancesTable;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionRow;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionsTable;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.fitness.Fitness.Access;
import io.holdfast.internal.fitness.GivenUpShards;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.jspecify.annotations.Nullable;

/**
 * The durable subscriptions in a store's keyspace. A subscription is in service unless it is being
 * deleted or renamed. Thread-safe.
 */
public final class CassandraSubscriptions implements SubscriptionStore {
  private final CassandraStorage storage;
  private final GivenUpShards shards;
  private final Feed feed;
  private final Bookmarks bookmarks;

  /** Opens the store whose sections have this path in the system's configuration. */
  public CassandraSubscriptions(ClassicActorSystemProvider system, String store) {
    this.storage = CassandraStorage.of(system, store);
    this.shards = GivenUpShards.of(system);
    this.feed = Feed.get(system, store);
    this.bookmarks = new Bookmarks(storage, feed);
  }

  @Override
  public CompletionStage<String> bookmark(FeedOffset offset) {
    return bookmarks.of(offset);
  }

  @Override
  public CompletionStage<Optional<FeedOffset>> resolve(String bookmark) {
    return bookmarks.resolve(bookmark);
  }

  @Override
  public CompletionStage<Boolean> isFromBeforeReturn(FeedOffset offset) {
    Optional<String> named =
        InstanceSlices.offsets(offset).stream()
            .flatMap(part -> part.storeId().stream())
            .findFirst();
    return feed.storeId()
        .thenCompose(own ->
            named.isEmpty() || named.get().equals(own)
                ? completedFuture(false)
                : storage.with(tables -> tables.settings().isFormerId(named.get())));
  }

  private <T> CompletionStage<T> definitions(
      Function<SubscriptionsTable, CompletionStage<T>> operation) {
    return storage.with(tables -> operation.apply(tables.subscriptions()));
  }

  private <T> CompletionStage<T> parkedRows(Function<ParkedEventsTable, CompletionStage<T>> call) {
    return storage.with(tables -> call.apply(tables.parkedEvents()));
  }

  private <T> CompletionStage<T> instances(
      Function<SubscriptionInstancesTable, CompletionStage<T>> operation) {
    return storage.with(tables -> operation.apply(tables.subscriptionInstances()));
  }

  @Override
  public void onShutOut(Consumer<String> action) {
    storage.fitness().whenShutOut().acceptEither(shards.whenAny(), action);
  }

  @Override
  public boolean isFit() {
    return storage.fitness().refusal(Access.TABLE_WRITE, "subscription_instances").isEmpty();
  }

  @Override
  public CompletionStage<Subscription> register(String name, int instances, FeedOffset from) {
    return feed.storeId() // Fails if the feed is off.
        .thenCompose(storeId -> definitions(table -> table.read(name)))
        .thenCompose(found ->
            found.isPresent() ? completedFuture(found.get()) : registerNew(name, instances, from))
        .thenApply(row -> Retirement.requireInService(Optional.of(subscription(row))));
  }

  private CompletionStage<SubscriptionRow> registerNew(
      String name, int instances, FeedOffset from) {
    return feed.find(from) // Resolves an offset such as "now" to positions in the logs.
        .thenCompose(
            begin -> definitions(table -> table.register(name, instances, begin.toString())));
  }

  @Override
  public CompletionStage<Subscription> read(String name) {
    return find(name).thenApply(Retirement::requireInService);
  }

  @Override
  public CompletionStage<Optional<Subscription>> find(String name) {
    return definitions(table -> table.read(name))
        .thenApply(found -> found.map(CassandraSubscriptions::subscription));
  }

  @Override
  public CompletionStage<Boolean> insert(String name, Subscription definition) {
    SubscriptionRow row =
        new SubscriptionRow(
            definition.instances(),
            definition.generation(),
            definition.beginning().toString(),
            definition.paused(),
            definition.firstInstances(),
            definition.nextInstances(),
            definition.build(),
            /* interruption= */ null,
            /* pauseStamp= */ 0);
    return definitions(table -> table.insert(name, row));
  }

  @Override
  public CompletionStage<Void> remove(String name, String build) {
    return definitions(table -> table.delete(name, build));
  }

  @Override
  public CompletionStage<Map<Integer, UUID>> owners(String name) {
    return instances(table -> table.owners(name));
  }

  @Override
  public CompletionStage<Void> removeInstance(String name, int instance, UUID owner) {
    return instances(table -> table.delete(name, instance, owner));
  }

  @Override
  public CompletionStage<Boolean> replaceInstance(
      String name, int instance, @Nullable UUID owner, Progress progress) {
    return write(name, instance, owner, SubscriptionStore.newOwner(), progress);
  }

  @Override
  public CompletionStage<Map<String, Subscription>> readEach(List<String> names) {
    return definitions(table -> table.read(names))
        .thenApply(rows ->
            rows.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, row -> subscription(row.getValue()))));
  }

  @Override
  public CompletionStage<SortedMap<String, Subscription>> findAll() {
    return definitions(SubscriptionsTable::readAll)
        .thenApply(rows -> {
          SortedMap<String, Subscription> all = new TreeMap<>();
          rows.forEach((name, row) -> all.put(name, subscription(row)));
          return all;
        });
  }

  @Override
  public CompletionStage<Optional<RequestRow>> request(String name, int number) {
    return instances(table -> table.read(name, number))
        .thenApply(found ->
            found.flatMap(
                row -> reported(row).map(stored -> new RequestRow(row.owner(), stored.state()))));
  }

  @Override
  public CompletionStage<Boolean> replaceRequest(
      String name, int number, @Nullable UUID before, RequestRow next) {
    Progress row =
        new Progress(next.token(), FeedOffset.beginning(), next.text(), 0, null, Instant.now());
    return write(name, number, before, next.token(), row);
  }

  @Override
  public CompletionStage<Boolean> setBuild(
      String name, @Nullable String before, @Nullable String next) {
    return definitions(table -> table.setBuild(name, before, next));
  }

  @Override
  public CompletionStage<Void> interrupt(String name) {
    return definitions(table -> table.interrupt(name)).thenAccept(done -> requireRow(name, done));
  }

  @Override
  public CompletionStage<Void> reset(String name, FeedOffset to) {
    return feed.find(to)
        .thenCompose(begin -> definitions(table -> table.reset(name, begin.toString())))
        .thenCompose(done -> done ? completedFuture(null) : explainOrRetryReset(name, to));
  }

  /** The table refuses a reset without a row, or during a rescaling, which may be over by now. */
  private CompletionStage<Void> explainOrRetryReset(String name, FeedOffset to) {
    return definitions(table -> table.read(name))
        .thenCompose(found -> {
          requireRow(name, found.isPresent());
          Subscription now = subscription(found.orElseThrow());
          if (now.isRescaling()) {
            throw now.stillRescaling();
          }
          return reset(name, to);
        });
  }

  @Override
  public CompletionStage<Boolean> setNextInstances(String name, Subscription before, int next) {
    return definitions(
        table -> table.setNextInstances(name, before.generation(), before.nextInstances(), next));
  }

  @Override
  public CompletionStage<Void> rescale(String name, Subscription before, FeedOffset beginning) {
    UUID generation = before.generation();
    int next = before.nextInstances();
    int parkedPartitions = before.partitions(); // Never changes, so parked events need not move.
    return definitions(
        table -> table.rescale(name, generation, parkedPartitions, next, beginning.toString()));
  }

  @Override
  public CompletionStage<Boolean> lease(
      String name, @Nullable UUID before, @Nullable UUID next, Duration time) {
    return instances(table -> table.lease(name, before, next, time));
  }

  @Override
  public CompletionStage<Void> setPaused(String name, boolean paused) {
    return definitions(table -> table.setPaused(name, paused))
        .thenAccept(done -> requireRow(name, done));
  }

  private static void requireRow(String name, boolean isThere) {
    if (!isThere) {
      throw new StorageException(
          "the row of subscription '%s' was deleted from the table subscriptions; start it again"
              .formatted(name),
          Effect.NONE);
    }
  }

  @Override
  public CompletionStage<Optional<Progress>> progress(String name, int instance) {
    return instances(table -> table.read(name, instance))
        .thenApply(found -> found.flatMap(CassandraSubscriptions::reported))
        .thenCompose(this::withLastBeat);
  }

  /** The report of an idle instance names its node's pulse, which shows that it is still alive. */
  private CompletionStage<Optional<Progress>> withLastBeat(Optional<Progress> found) {
    UUID pulse = found.map(Progress::pulse).orElse(null);
    return pulse == null
        ? completedFuture(found)
        : instances(table -> table.lastBeat(pulse))
            .thenApply(beat -> found.map(report -> report.withBeat(beat)));
  }

  @Override
  public CompletionStage<Void> beat(UUID pulse, Instant at, Duration kept) {
    return instances(table -> table.beat(pulse, at, kept));
  }

  @Override
  public CompletionStage<Optional<Progress>> take(String name, int instance, UUID owner) {
    return instances(table -> table.take(name, instance, owner))
        .thenApply(CassandraSubscriptions::reported);
  }

  @Override
  public CompletionStage<Boolean> isOwner(String name, int instance, UUID owner) {
    return instances(table -> table.read(name, instance))
        .thenApply(found -> found.filter(row -> row.owner().equals(owner)).isPresent());
  }

  @Override
  public CompletionStage<Boolean> checkpoint(
      String name, int instance, UUID owner, Progress progress) {
    return write(name, instance, owner, owner, progress);
  }

  private CompletionStage<Boolean> write(
      String name, int instance, @Nullable UUID expectedOwner, UUID nextOwner, Progress progress) {
    InstanceRow.Progress row =
        new InstanceRow.Progress(
            progress.generation(),
            progress.offset().toString(),
            progress.state(),
            progress.attempts(),
            progress.error(),
            progress.at(),
            progress.pulse());
    return instances(table -> table.checkpoint(name, instance, expectedOwner, nextOwner, row));
  }

  @Override
  public CompletionStage<Void> park(String name, ParkedEvent event) {
    return parkedRows(table -> table.insert(name, row(event)));
  }

  @Override
  public CompletionStage<List<ParkedEvent>> firstParked(String name, int partition, int limit) {
    return parkedRows(table -> table.readFirst(name, partition, limit))
        .thenApply(rows -> rows.stream().map(CassandraSubscriptions::parkedEvent).toList());
  }

  @Override
  public CompletionStage<List<ParkedEvent>> parked(String name, int instance) {
    return parkedRows(table -> table.read(name, instance))
        .thenApply(rows -> rows.stream().map(CassandraSubscriptions::parkedEvent).toList());
  }

  @Override
  public CompletionStage<List<ParkedEvent>> parked(
      String name, int instance, String streamId, long fromVersion, long toVersion) {
    return parkedRows(table -> table.read(name, instance, streamId, fromVersion, toVersion))
        .thenApply(rows -> rows.stream().map(CassandraSubscriptions::parkedEvent).toList());
  }

  @Override
  public CompletionStage<Void> removeParked(String name, ParkedEvent event) {
    return parkedRows(table -> table.delete(name, row(event)));
  }

  static Subscription subscription(SubscriptionRow row) {
    return new Subscription(
        row.instances(),
        row.generation(),
        FeedOffset.parse(row.beginsAt()),
        row.paused(),
        row.firstInstances(),
        row.nextInstances(),
        row.build(),
        row.interruption(),
        row.pauseStamp());
  }

  static Optional<Progress> reported(InstanceRow row) {
    return Optional.ofNullable(row.progress())
        .map(stored ->
            new Progress(
                stored.generation(),
                FeedOffset.parse(stored.offset()),
                stored.state(),
                stored.attempts(),
                stored.error(),
                stored.at(),
                stored.pulse()));
  }

  private static ParkedEvent parkedEvent(ParkedRow row) {
    return new ParkedEvent(
        row.instance(),
        row.streamId(),
        row.version(),
        FeedOffset.parse(row.offset()),
        row.attempts(),
        row.error(),
        row.parkedAt(),
        row.generation());
  }

  private static ParkedRow row(ParkedEvent event) {
    return new ParkedRow(
        event.instance(),
        event.streamId(),
        event.version(),
        event.generation(),
        // The offset only has to find its event again, so it awaits no undecided log entries.
        FeedPosition.of(event.offset()).withoutAwaited().toString(),
        event.attempts(),
        event.error(),
        event.parkedAt());
  }
}
