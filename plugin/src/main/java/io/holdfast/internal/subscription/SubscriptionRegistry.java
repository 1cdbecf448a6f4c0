// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.failover.FailedOverMembers;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscription.handler.LedgerRows;
import io.holdfast.internal.subscription.names.SubscriptionNames;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.SubscriptionNode;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import io.holdfast.internal.subscription.progress.ProgressStores;
import io.holdfast.internal.subscription.reading.StreamedFeed;
import io.holdfast.internal.subscriptionstore.CassandraSubscriptions;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.net.URLEncoder;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * The durable subscriptions to one store that are started on this actor system, and the state that
 * they share. Thread-safe.
 */
public final class SubscriptionRegistry {
  /** Distinguishes the stores in memory, which have no path. */
  private static final AtomicInteger MEMORY_STORES = new AtomicInteger();

  private final String scope;
  private final SubscriptionNode node;

  /** By name, the action that stops each subscription. */
  private final Map<String, Supplier<CompletionStage<Void>>> started = new ConcurrentHashMap<>();

  /**
   * @param scope distinguishes the store from others of the same cluster
   * @param config the path of the store's sections in the configuration
   */
  private SubscriptionRegistry(
      ActorSystem<?> system, String scope, SubscriptionStore store, String config) {
    this.scope = scope;
    SubscriptionSettings settings =
        SubscriptionSettings.of(
            Section.ofStore(system.settings().config(), config).section("subscription"));
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    this.node =
        new SubscriptionNode(
            settings.service().isEmpty() ? system.name() : settings.service(),
            system.address().toString(),
            FailedOverMembers.of(system, scope)::addresses,
            settings,
            store,
            Clocks.system(),
            /* ids= */ SubscriptionStore::newOwner,
            /* isStopping= */ () -> shutdown.getShutdownReason().isPresent(),
            /* hasEnded= */ () -> system.getWhenTerminated().toCompletableFuture().isDone(),
            Measurements.get(system)::report);
  }

  public static SubscriptionRegistry get(ActorSystem<?> system, EventStore store) {
    Map<Object, SubscriptionRegistry> byStore = Id.INSTANCE.apply(system).byStore;
    String config = Destination.internalsOf(store).config();
    return config.isEmpty()
        ? byStore.computeIfAbsent(store, added -> inMemory(system, store))
        : byStore.computeIfAbsent(
            config,
            path ->
                new SubscriptionRegistry(
                    system, config, new CassandraSubscriptions(system, config), config));
  }

  private static SubscriptionRegistry inMemory(ActorSystem<?> system, EventStore store) {
    return new SubscriptionRegistry(
        system,
        "memory-" + MEMORY_STORES.incrementAndGet(),
        new MemorySubscriptions(store),
        Section.DEFAULT_STORE);
  }

  public SubscriptionStore store() {
    return node.store();
  }

  public SubscriptionSettings settings() {
    return node.settings();
  }

  /** The state of a stored subscription on this node. */
  public LocalSubscription local(
      ActorSystem<?> system, EventConsumer consumer, Subscription stored) {
    return new LocalSubscription(
        ProgressStores::of,
        node,
        consumer,
        new StreamedFeed(system, consumer.store()),
        () -> Measurements.get(system).subscription(scope, consumer.name()),
        stored);
  }

  /** The common part of the names by which nodes find a subscription's actors. */
  public String processName(String subscription) {
    return scope + "-subscription-" + URLEncoder.encode(subscription, UTF_8);
  }

  /** The key under which the nodes of the cluster find an instance. */
  public ServiceKey<LoopActor.Message> instanceKey(String subscription, int instance) {
    return ServiceKey.create(LoopActor.Message.class, processName(subscription) + "-" + instance);
  }

  /**
   * Registers a name. A second start with the same name is refused here, because it would silently
   * get no instances.
   */
  public void add(String name, Supplier<CompletionStage<Void>> stop) {
    if (started.putIfAbsent(name, stop) != null) {
      throw new IllegalStateException(
          "subscription '%s' is started on this actor system already; start it once on each node"
              .formatted(name));
    }
  }

  /** Allows another start after one that was refused or has stopped. */
  public void remove(String name) {
    started.remove(name);
  }

  /** Deletes or renames a subscription, with its rows in SQL, if any. Then stops it here. */
  public CompletionStage<Void> retire(
      String name,
      Optional<LedgerRows> ledger,
      Function<SubscriptionNames, CompletionStage<Void>> change) {
    Supplier<CompletionStage<Void>> stop =
        started.getOrDefault(name, () -> CompletableFuture.completedFuture(null));
    return Stages.unwrapped(
        change.apply(SubscriptionNames.of(store(), ledger)).thenCompose(done -> stop.get()));
  }

  private static final class All implements Extension {
    /** By the path of the store's sections, or by the store itself if it is in memory. */
    final Map<Object, SubscriptionRegistry> byStore = new ConcurrentHashMap<>();
  }

  private static final class Id extends ExtensionId<All> {
    static final Id INSTANCE = new Id();

    @Override
    public All createExtension(ActorSystem<?> system) {
      return new All();
    }
  }
}
