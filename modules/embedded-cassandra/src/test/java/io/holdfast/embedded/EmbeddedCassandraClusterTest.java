// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.ReadTimeoutException;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import io.holdfast.test.FreePort;
import io.holdfast.test.OwnThread;
import io.holdfast.test.Patience;
import io.holdfast.test.TcpRelay;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("alone")
@Tag("replicas")
class EmbeddedCassandraClusterTest {

  @Test
  void aKilledNodeComesBackWithItsDataAndAnEmptyOneCopiesThem(@TempDir Path folder) {
    EmbeddedCassandraClusterBuilder builder =
        EmbeddedCassandraCluster.builder()
            .dataFolder(folder)
            .baseAddress("127.0.0.51")
            .startTimeout(Duration.ofMinutes(8))
            .heap("512m");
    CheapNodes.JVM_OPTIONS.forEach(builder::jvmOption);
    EmbeddedCassandra replaced;
    try (EmbeddedCassandraCluster cluster = builder.start()) {
      assertThat(cluster.contactPoints())
          .extracting(contactPoint -> contactPoint.getAddress().getHostAddress())
          .containsExactly("127.0.0.51", "127.0.0.52", "127.0.0.53");
      try (CqlSession session = Cql.connect(cluster.contactPoints(), cluster.datacenter())) {
        assertThat(session.execute("SELECT peer FROM system.peers").all()).hasSize(2);
        Cql.createTable(session, 3);
        execute(session, insert(1, ConsistencyLevel.QUORUM));

        cluster.node(2).kill();
        execute(session, insert(2, ConsistencyLevel.QUORUM));

        cluster.node(2).restart();
        cluster.awaitAllUp(Patience.LIMIT);
        execute(session, insert(3, ConsistencyLevel.ALL));
        // Repairs the node that has missed a row; its hints may still be under way.
        execute(
            session,
            SimpleStatement.newInstance("SELECT * FROM k.t")
                .setConsistencyLevel(ConsistencyLevel.ALL));
        assertThat(Cql.ids(session)).containsExactly(1, 2, 3);
      }
      replaced = cluster.node(2);
      replaced.replace();
      cluster.node(0).kill();
      cluster.node(1).kill();
      // A new session, because the old one may not have found the new node yet.
      try (CqlSession session = Cql.connect(cluster.node(2))) {
        // Until the node has noticed that the others are dead, it may ask one of them for the rows.
        await().ignoreException(ReadTimeoutException.class).until(() -> isAlone(session));
        assertThat(Cql.ids(session)).containsExactly(1, 2, 3);
      }
    }
    // Another node may use the folder now.
    assertThatThrownBy(replaced::replace).hasMessageContaining("is closed");
    assertThat(folder.resolve("node-3/data")).isNotEmptyDirectory();
  }

  private static boolean isAlone(CqlSession session) {
    try {
      session.execute(
          SimpleStatement.newInstance("SELECT * FROM k.t WHERE id = 1")
              .setConsistencyLevel(ConsistencyLevel.TWO));
      return false;
    } catch (AllNodesFailedException failed) {
      return failed.getAllErrors().values().stream()
          .flatMap(List::stream)
          .anyMatch(UnavailableException.class::isInstance);
    }
  }

  /** Repeats the statement if a node was too slow for Cassandra's own time-out. */
  private static void execute(CqlSession session, SimpleStatement statement) {
    await().ignoreExceptions().untilAsserted(() -> session.execute(statement));
  }

  /** The others answer when the new node has already ended once, since it heard nothing. */
  @Test
  @Tag("exhaustive")
  void startsANodeAgainThatHearsFromTheOthersTooLate() {
    try (EmbeddedCassandraCluster cluster =
        EmbeddedCassandraCluster.builder()
            .nodes(2)
            .baseAddress("127.0.0.55")
            .heap("512m")
            .jvmOption("-XX:TieredStopAtLevel=1")
            .start()) {
      EmbeddedCassandra node = cluster.node(1);
      long former = node.pid();
      cluster.node(0).pause();
      CompletableFuture<Void> replaced = OwnThread.run(node::replace);
      Set<Long> starts = new HashSet<>();
      await()
          .until(() -> {
            if (node.isRunning()) {
              starts.add(node.pid());
            }
            starts.remove(former);
            return starts.size() == 2 || replaced.isDone();
          });
      cluster.node(0).resume();
      await().until(replaced::isDone);
      assertThat(replaced).isCompleted();
      assertThat(starts).hasSize(2);
    }
  }

  /** The others have seen the first attempt, and would not talk to the second one by themselves. */
  @Test
  @Tag("exhaustive")
  void replacesANodeAfterAnAttemptThatWasCutOff() {
    try (EmbeddedCassandraCluster cluster =
            EmbeddedCassandraCluster.builder()
                .baseAddress("127.0.0.57")
                .heap("512m")
                .jvmOption("-XX:TieredStopAtLevel=1")
                .start();
        CqlSession session = Cql.connect(cluster.node(0))) {
      EmbeddedCassandra node = cluster.node(2);
      Node staying = session.getMetadata().findNode(cluster.node(0).contactPoint()).orElseThrow();
      CompletableFuture<Void> replaced = OwnThread.run(node::replace);
      await().until(() -> isReplacing(session, staying));
      node.kill();
      await().until(replaced::isDone);
      assertThat(replaced).isCompletedExceptionally();

      node.replace();
      cluster.awaitAllUp(Patience.LIMIT);
    }
  }

  /** Whether a node has announced that it takes the place of one with the same address. */
  private static boolean isReplacing(CqlSession session, Node asked) {
    SimpleStatement gossip =
        SimpleStatement.newInstance("SELECT status_with_port FROM system_views.gossip_info");
    return session.execute(gossip.setNode(asked)).all().stream()
        .anyMatch(row -> String.valueOf(row.getString(0)).startsWith("hibernate"));
  }

  @Test
  @Tag("exhaustive")
  void letsNodesReachEachOtherThroughWhatListensAtTheirBroadcastAddresses() {
    int port = FreePort.on("127.0.0.61");
    AtomicInteger connections = new AtomicInteger();
    try (TcpRelay first = relay("127.0.0.61", "127.0.0.63", port, connections);
        TcpRelay second = relay("127.0.0.62", "127.0.0.64", port, connections);
        EmbeddedCassandraCluster cluster =
            EmbeddedCassandraCluster.builder()
                .nodes(2)
                .baseAddress("127.0.0.63")
                .broadcastAddress("127.0.0.61")
                .storagePort(port)
                .heap("512m")
                .disposable()
                .start()) {
      assertThat(connections).hasPositiveValue();
      assertThat(first.port()).isEqualTo(second.port());
      assertThat(cluster.contactPoints())
          .extracting(contactPoint -> contactPoint.getAddress().getHostAddress())
          .containsExactly("127.0.0.63", "127.0.0.64");
    }
  }

  private static TcpRelay relay(String from, String to, int port, AtomicInteger connections) {
    return TcpRelay.start(
        new InetSocketAddress(from, port),
        new InetSocketAddress(to, port),
        client -> {
          connections.incrementAndGet();
          return TcpRelay.Connection.plain();
        });
  }

  private static SimpleStatement insert(int id, ConsistencyLevel consistency) {
    return SimpleStatement.newInstance("INSERT INTO k.t (id) VALUES (?)", id)
        .setConsistencyLevel(consistency)
        .setIdempotent(true);
  }
}
