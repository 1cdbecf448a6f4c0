// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscriptionstore.Retirement;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The durable subscriptions to a store in memory, for tests. They are lost with the actor system.
 * The maps stand for Cassandra's rows, and each string key is a subscription's name. Thread-safe.
 */
public final class MemorySubscriptions implements SubscriptionStore {
  private static final int NEVER_RESCALED = 0;

  private record InstanceKey(String name, int instance) {}

  private record ParkedKey(String streamId, long version, UUID generation) {
    static final Comparator<ParkedKey> ORDER =
        Comparator.comparing(ParkedKey::streamId)
            .thenComparingLong(ParkedKey::version)
            .thenComparing(ParkedKey::generation);

    static ParkedKey of(ParkedEvent event) {
      return new ParkedKey(event.streamId(), event.version(), event.generation());
    }
  }

  private final EventStore store;

  @GuardedBy("this")
  private final Map<UUID, Instant> lastBeats = new HashMap<>(); // by pulse

  @GuardedBy("this")
  private final Map<String, Subscription> subscriptions = new HashMap<>();

  @GuardedBy("this")
  private final Map<String, UUID> leases = new HashMap<>(); // who may replay parked events

  @GuardedBy("this")
  private final Map<String, String> builds = new HashMap<>();

  @GuardedBy("this")
  private final Map<String, UUID> interruptions = new HashMap<>(); // the latest request's id

  @GuardedBy("this")
  private final Map<String, Long> pauseStamps = new HashMap<>(); // counts pauses and resumes

  @GuardedBy("this")
  private final Map<InstanceKey, UUID> owners = new HashMap<>();

  @GuardedBy("this")
  private final Map<InstanceKey, Progress> progress = new HashMap<>();

  /** A row that was removed is empty: it does not come back. */
  @GuardedBy("this")
  private final Map<InstanceKey, Map<ParkedKey, Optional<ParkedEvent>>> parked = new HashMap<>();

  public MemorySubscriptions(EventStore store) {
    this.store = store;
  }

  @Override
  public CompletionStage<Subscription> register(String name, int instances, FeedOffset from) {
    return resolve(from).thenApply(beginning -> addIfAbsent(name, instances, beginning));
  }

  private synchronized Subscription addIfAbsent(String name, int instances, FeedOffset beginning) {
    subscriptions.computeIfAbsent(
        name, added -> newGeneration(instances, beginning, /* paused= */ false, NEVER_RESCALED));
    return requireInService(name);
  }

  private static Subscription newGeneration(
      int instances, FeedOffset beginning, boolean paused, int firstInstances) {
    UUID id = SubscriptionStore.newOwner(); // Any unique id will do.
    return new Subscription(
        instances, id, beginning, paused, firstInstances, /* nextInstances= */ 0);
  }

  /** A wrong offset fails with a plain {@link IllegalArgumentException}, as the interface says. */
  private CompletionStage<FeedOffset> resolve(FeedOffset from) {
    return store.findOffset(from).exceptionallyCompose(failure -> failedFuture(plain(failure)));
  }

  private static Throwable plain(Throwable failure) {
    return Stages.unwrap(failure) instanceof RejectedException rejected
            && rejected.getCause() instanceof IllegalArgumentException wrong
        ? wrong
        : failure;
  }

  /** Throws if the subscription is missing, or is retired by a deletion or renaming. */
  private synchronized Subscription requireInService(String name) {
    return Retirement.requireInService(stored(name));
  }

  /** The whole row. Its last three values have maps of their own, to outlast a new generation. */
  private synchronized Optional<Subscription> stored(String name) {
    Subscription row = subscriptions.get(name);
    return row == null
        ? Optional.empty()
        : Optional.of(
            new Subscription(
                row.instances(),
                row.generation(),
                row.beginning(),
                row.paused(),
                row.firstInstances(),
                row.nextInstances(),
                builds.get(name),
                interruptions.get(name),
                pauseStamps.getOrDefault(name, 0L)));
  }

  @Override
  public CompletionStage<Subscription> read(String name) {
    return find(name).thenApply(Retirement::requireInService);
  }

  @Override
  public CompletionStage<Optional<Subscription>> find(String name) {
    return completedFuture(stored(name));
  }

  @Override
  public synchronized CompletionStage<Boolean> insert(String name, Subscription definition) {
    return subscriptions.putIfAbsent(name, definition) == null
        ? setBuild(name, null, definition.build())
        : completedFuture(false);
  }

  @Override
  public synchronized CompletionStage<Void> remove(String name, String build) {
    if (builds.remove(name, build)) {
      subscriptions.remove(name);
      interruptions.remove(name);
    }
    return completedFuture(null);
  }

  @Override
  public synchronized CompletionStage<Map<Integer, UUID>> owners(String name) {
    return completedFuture(
        owners.entrySet().stream()
            .filter(row -> row.getKey().name().equals(name))
            .collect(Collectors.toMap(row -> row.getKey().instance(), Map.Entry::getValue)));
  }

  @Override
  public synchronized CompletionStage<Void> removeInstance(String name, int instance, UUID owner) {
    InstanceKey key = new InstanceKey(name, instance);
    if (owners.remove(key, owner)) {
      progress.remove(key);
    }
    return completedFuture(null);
  }

  @Override
  public synchronized CompletionStage<Boolean> replaceInstance(
      String name, int instance, @Nullable UUID owner, Progress reported) {
    InstanceKey key = new InstanceKey(name, instance);
    boolean isOwner = Objects.equals(owner, owners.get(key));
    if (isOwner) {
      owners.put(key, SubscriptionStore.newOwner());
      progress.put(key, reported);
    }
    return completedFuture(isOwner);
  }

  @Override
  public CompletionStage<Map<String, Subscription>> readEach(List<String> names) {
    Map<String, Subscription> found = new HashMap<>();
    names.forEach(name -> stored(name).ifPresent(row -> found.put(name, row)));
    return completedFuture(found);
  }

  @Override
  public synchronized CompletionStage<SortedMap<String, Subscription>> findAll() {
    return readEach(List.copyOf(subscriptions.keySet())).thenApply(TreeMap::new);
  }

  @Override
  public synchronized CompletionStage<Optional<RequestRow>> request(String name, int number) {
    return completedFuture(
        Optional.ofNullable(progress.get(new InstanceKey(name, number)))
            .map(row -> new RequestRow(row.generation(), row.state())));
  }

  @Override
  public synchronized CompletionStage<Boolean> replaceRequest(
      String name, int number, @Nullable UUID before, RequestRow next) {
    InstanceKey key = new InstanceKey(name, number);
    boolean isUnchanged = Objects.equals(before, owners.get(key));
    if (isUnchanged) {
      owners.put(key, next.token());
      progress.put(
          key,
          new Progress(next.token(), FeedOffset.beginning(), next.text(), 0, null, Instant.EPOCH));
    }
    return completedFuture(isUnchanged);
  }

  @Override
  public synchronized CompletionStage<Boolean> setBuild(
      String name, @Nullable String before, @Nullable String next) {
    return completedFuture(
        subscriptions.containsKey(name) && compareAndSet(builds, name, before, next));
  }

  /** Returns whether the value is {@code next} afterwards. Null stands for no value. */
  private static <V> boolean compareAndSet(
      Map<String, V> values, String name, @Nullable V before, @Nullable V next) {
    V after = values.compute(name, (key, now) -> Objects.equals(now, before) ? next : now);
    return Objects.equals(after, next);
  }

  @Override
  public synchronized CompletionStage<Void> interrupt(String name) {
    interruptions.put(name, SubscriptionStore.newOwner()); // Any new id signals a request.
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Void> reset(String name, FeedOffset to) {
    return resolve(to).thenAccept(beginning -> beginAgain(name, beginning));
  }

  private synchronized void beginAgain(String name, FeedOffset beginning) {
    Subscription old = requireInService(name);
    if (old.isRescaling()) {
      throw old.stillRescaling();
    }
    subscriptions.put(
        name, newGeneration(old.instances(), beginning, old.paused(), old.firstInstances()));
  }

  @Override
  public synchronized CompletionStage<Void> setPaused(String name, boolean paused) {
    Subscription old = stored(name).orElseGet(() -> requireInService(name)); // Throws if missing.
    pauseStamps.merge(name, 1L, Long::sum);
    subscriptions.put(name, withPausedAndNext(old, paused, old.nextInstances()));
    return completedFuture(null);
  }

  @Override
  public synchronized CompletionStage<Boolean> setNextInstances(
      String name, Subscription before, int next) {
    Subscription old = stored(name).orElseThrow();
    boolean isSame =
        old.generation().equals(before.generation())
            && old.nextInstances() == before.nextInstances();
    if (isSame) {
      subscriptions.put(name, withPausedAndNext(old, old.paused(), next));
    }
    return completedFuture(isSame);
  }

  private static Subscription withPausedAndNext(Subscription old, boolean paused, int next) {
    return new Subscription(
        old.instances(), old.generation(), old.beginning(), paused, old.firstInstances(), next);
  }

  @Override
  public synchronized CompletionStage<Void> rescale(
      String name, Subscription before, FeedOffset beginning) {
    Subscription old = stored(name).orElseThrow();
    if (old.generation().equals(before.generation())) {
      int firstInstances = old.partitions(); // Parked events stay in their first partitions.
      subscriptions.put(
          name, newGeneration(before.nextInstances(), beginning, old.paused(), firstInstances));
    }
    return completedFuture(null);
  }

  /** A lease does not expire here: its holder ends only together with the store. */
  @Override
  public synchronized CompletionStage<Boolean> lease(
      String name, @Nullable UUID before, @Nullable UUID next, Duration time) {
    return completedFuture(compareAndSet(leases, name, before, next));
  }

  @Override
  public synchronized CompletionStage<Optional<Progress>> progress(String name, int instance) {
    Progress row = progress.get(new InstanceKey(name, instance));
    return completedFuture(
        row == null
            ? Optional.empty()
            : Optional.of(row.withBeat(Optional.ofNullable(lastBeats.get(row.pulse())))));
  }

  @Override
  public synchronized CompletionStage<Void> beat(UUID pulse, Instant at, Duration kept) {
    lastBeats.put(pulse, at);
    return completedFuture(null);
  }

  @Override
  public synchronized CompletionStage<Optional<Progress>> take(
      String name, int instance, UUID owner) {
    owners.put(new InstanceKey(name, instance), owner);
    return progress(name, instance);
  }

  @Override
  public synchronized CompletionStage<Boolean> isOwner(String name, int instance, UUID owner) {
    return completedFuture(owner.equals(owners.get(new InstanceKey(name, instance))));
  }

  @Override
  public synchronized CompletionStage<Boolean> checkpoint(
      String name, int instance, UUID owner, Progress reported) {
    InstanceKey key = new InstanceKey(name, instance);
    boolean isOwner = owner.equals(owners.get(key));
    if (isOwner) {
      progress.put(key, reported);
    }
    return completedFuture(isOwner);
  }

  @GuardedBy("this")
  private Map<ParkedKey, Optional<ParkedEvent>> parkedBy(String name, int instance) {
    return parked.computeIfAbsent(
        new InstanceKey(name, instance), key -> new TreeMap<>(ParkedKey.ORDER));
  }

  @Override
  public synchronized CompletionStage<Void> park(String name, ParkedEvent event) {
    parkedBy(name, event.instance()).putIfAbsent(ParkedKey.of(event), Optional.of(event));
    return completedFuture(null);
  }

  @Override
  public CompletionStage<List<ParkedEvent>> firstParked(String name, int partition, int limit) {
    return parked(name, partition).thenApply(rows -> rows.stream().limit(limit).toList());
  }

  @Override
  public CompletionStage<List<ParkedEvent>> parked(String name, int instance) {
    return parked(name, instance, event -> true);
  }

  @Override
  public CompletionStage<List<ParkedEvent>> parked(
      String name, int instance, String streamId, long fromVersion, long toVersion) {
    Predicate<ParkedEvent> inRange =
        event -> event.version() >= fromVersion && event.version() <= toVersion;
    return parked(name, instance, inRange.and(event -> event.streamId().equals(streamId)));
  }

  private synchronized CompletionStage<List<ParkedEvent>> parked(
      String name, int instance, Predicate<ParkedEvent> wanted) {
    return completedFuture(
        parkedBy(name, instance).values().stream()
            .flatMap(Optional::stream)
            .filter(wanted)
            .toList());
  }

  @Override
  public synchronized CompletionStage<Void> removeParked(String name, ParkedEvent event) {
    parkedBy(name, event.instance()).put(ParkedKey.of(event), Optional.empty());
    return completedFuture(null);
  }
}
