// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.ReplicaId;
import org.apache.pekko.persistence.typed.ReplicationId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcing;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * An actor with a replica in each of two clusters that do not know of each other, with the example
 * of {@code docs/reference/journal.md}.
 */
@Tag("slow")
class ReplicatedClustersTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  static class Labels extends ReplicatedEventSourcedBehavior<Labels.Command, String, Set<String>> {
    sealed interface Command {}

    record Add(String label, ActorRef<Done> replyTo) implements Command {}

    record Read(ActorRef<Set<String>> replyTo) implements Command {}

    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Labels");

    private Labels(ReplicationContext context) {
      super(context);
    }

    static Behavior<Command> create(String id, String region) {
      return ReplicatedEventSourcing.commonJournalConfig(
          new ReplicationId("Labels", id, new ReplicaId(region)),
          Set.of(new ReplicaId("east"), new ReplicaId("west")),
          HoldfastReadJournal.IDENTIFIER,
          Labels::new);
    }

    /** To be called on each node of a region's cluster. */
    static void host(ActorSystem<?> system, String region) {
      ClusterSharding.get(system)
          .init(Entity.of(KEY, context -> create(context.getEntityId(), region)));
    }

    @Override
    public Set<String> emptyState() {
      return Set.of();
    }

    @Override
    public CommandHandler<Command, String, Set<String>> commandHandler() {
      return newCommandHandlerBuilder()
          .forAnyState()
          .onCommand(
              Add.class,
              add ->
                  Effect()
                      .persist(add.label())
                      .thenReply(add.replyTo(), stored -> Done.getInstance()))
          .onCommand(Read.class, (labels, read) -> Effect().reply(read.replyTo(), labels))
          .build();
    }

    @Override
    public EventHandler<Set<String>, String> eventHandler() {
      return (labels, label) -> {
        Set<String> more = new HashSet<>(labels);
        more.add(label);
        return Set.copyOf(more);
      };
    }
  }

  private final String keyspace = KEYSPACES.empty();

  /** One region. */
  private final class Region implements AutoCloseable {
    private final TestCluster cluster;

    Region(String name) {
      this.cluster = TestCluster.start(CASSANDRA, keyspace, 1, "");
      Labels.host(cluster.node(0).system(), name);
    }

    private EntityRef<Labels.Command> labels() {
      return ClusterSharding.get(cluster.node(0).system()).entityRefFor(Labels.KEY, "17");
    }

    CompletionStage<Done> add(String label) {
      return labels().ask(replyTo -> new Labels.Add(label, replyTo), Patience.LIMIT);
    }

    Set<String> read() {
      CompletionStage<Set<String>> labels = labels().ask(Labels.Read::new, Patience.LIMIT);
      return get(labels);
    }

    @Override
    public void close() {
      cluster.close();
    }
  }

  @Test
  void replicasInTwoClustersConverge() {
    Set<String> all = new HashSet<>();
    try (Region east = new Region("east")) {
      try (Region west = new Region("west")) {
        List<CompletionStage<Done>> added = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
          all.addAll(List.of("east " + i, "west " + i));
          added.add(east.add("east " + i));
          added.add(west.add("west " + i));
        }
        added.forEach(stage -> get(stage));
        await().untilAsserted(() -> assertThat(east.read()).isEqualTo(all));
        await().untilAsserted(() -> assertThat(west.read()).isEqualTo(all));
      }
      // One region goes on without the other one, which catches up when it is back.
      all.add("alone");
      get(east.add("alone"));
      try (Region west = new Region("west")) {
        all.add("back");
        get(west.add("back"));
        await().untilAsserted(() -> assertThat(west.read()).isEqualTo(all));
        await().untilAsserted(() -> assertThat(east.read()).isEqualTo(all));
      }
    }
    try (Region east = new Region("east")) {
      assertThat(east.read()).isEqualTo(all);
    }
  }
}
