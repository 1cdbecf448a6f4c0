// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Cluster Sharding keeps the ids of its entities as {@code docs/reference/journal.md} says. */
@Tag("slow")
class RememberedEntitiesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final EntityTypeKey<String> LAMP = EntityTypeKey.create(String.class, "Lamp");

  private final String keyspace = KEYSPACES.empty();

  private TestCluster start() {
    String settings =
        Page.ofDocs("reference/journal.md").blocks("hocon").stream()
            .map(Page.Block::code)
            .filter(code -> code.contains("remember-entities"))
            .findAny()
            .orElseThrow();
    return TestCluster.start(CASSANDRA, keyspace, 1, settings);
  }

  /** Begins to host lamps. Each adds its id to {@code started} when it starts. */
  private static ClusterSharding hostLamps(TestCluster cluster, Queue<String> started) {
    ClusterSharding sharding = ClusterSharding.get(cluster.node(0).system());
    sharding.init(
        Entity.of(
            LAMP,
            context -> {
              started.add(context.getEntityId());
              return Behaviors.ignore();
            }));
    return sharding;
  }

  @Test
  void startAgainWithTheClusterUnlikeStreams() {
    Queue<String> first = new ConcurrentLinkedQueue<>();
    try (TestCluster cluster = start()) {
      hostLamps(cluster, first).entityRefFor(LAMP, "17").tell("on");
      await().until(() -> !first.isEmpty());
      get(cluster.store(0).append(AppendEventInput.of("Order|17", "Placed", "book")));
    }
    assertThat(rememberedTypes()).containsExactly("LampShard");

    Queue<String> second = new ConcurrentLinkedQueue<>();
    try (TestCluster cluster = start()) {
      hostLamps(cluster, second);
      await().until(() -> second.contains("17"));
    }
  }

  /** The types whose entities Pekko has stored, as in {@code /sharding/LampShard/5}. */
  private List<String> rememberedTypes() {
    return CASSANDRA
        .session()
        .execute("SELECT DISTINCT persistence_id FROM %s.streams".formatted(keyspace))
        .all()
        .stream()
        .map(row -> row.getString(0).split("/"))
        .filter(parts -> parts.length == 4 && parts[1].equals("sharding"))
        .map(parts -> parts[2])
        .toList();
  }
}
