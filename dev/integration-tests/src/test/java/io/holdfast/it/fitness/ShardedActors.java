// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** An application's persistent actors in Cluster Sharding, which count their events. */
final class ShardedActors {
  private static final int ACTORS = 10;

  /** The application's own timeout. It leads to a retry, and fails no test. */
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(3);

  private final EntityTypeKey<String> type;
  private final String store;
  private final String role;
  private final Map<String, Integer> counts = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<Void>> awaited = new ConcurrentHashMap<>();

  ShardedActors(String type, String store) {
    this(type, store, /* role= */ "");
  }

  ShardedActors(String type, String store, String role) {
    this.type = EntityTypeKey.create(String.class, type);
    this.store = store;
    this.role = role;
  }

  ShardedActors startOn(Node node) {
    var entity = Entity.of(type, at -> new Counter(at.getEntityId()));
    ClusterSharding.get(node.system()).init(role.isEmpty() ? entity : entity.withRole(role));
    return this;
  }

  /** Sends one command to each actor, without retries. */
  void persistInAll(Node sender, int count) {
    for (int i = 0; i < ACTORS; i++) {
      ClusterSharding.get(sender.system()).entityRefFor(type, "id" + i).tell("Noted");
    }
    await().untilAsserted(() -> assertThat(counts.values()).hasSize(ACTORS).containsOnly(count));
  }

  /** Like an ask, this fails if the actor does not answer, so that a subscription retries. */
  CompletionStage<Void> persistOnce(Node sender, String id) {
    CompletableFuture<Void> stored = new CompletableFuture<>();
    awaited.put(id, stored);
    ClusterSharding.get(sender.system()).entityRefFor(type, id).tell("Noted");
    return stored.orTimeout(ASK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  int withEvents() {
    return counts.size();
  }

  int regions(Node node) {
    var answer =
        Patterns.ask(regionOf(node), ShardRegion.getCurrentRegionsInstance(), Patience.LIMIT);
    return ((ShardRegion.CurrentRegions) get(answer)).getRegions().size();
  }

  void awaitEndOn(Node node) {
    var path = node.system().classicSystem().actorSelection(regionOf(node).path());
    await("the end of the region " + type.name())
        .until(
            () -> (ActorIdentity) get(Patterns.ask(path, new Identify(0), Patience.LIMIT)),
            identity -> identity.getActorRef().isEmpty());
  }

  private ActorRef regionOf(Node node) {
    return org.apache.pekko.cluster.sharding.ClusterSharding.get(node.system())
        .shardRegion(type.name());
  }

  private final class Counter extends EventSourcedBehavior<String, String, Integer> {
    Counter(String id) {
      super(PersistenceId.of(type.name(), id));
    }

    @Override
    public String journalPluginId() {
      return store + ".journal";
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<String, String, Integer> commandHandler() {
      return (before, text) -> Effect().persist(text).thenRun(this::onStored);
    }

    private void onStored(Integer count) {
      counts.put(persistenceId().id(), count);
      awaited.getOrDefault(persistenceId().entityId(), new CompletableFuture<>()).complete(null);
    }

    @Override
    public EventHandler<Integer, String> eventHandler() {
      return (count, text) -> count + 1;
    }
  }
}
