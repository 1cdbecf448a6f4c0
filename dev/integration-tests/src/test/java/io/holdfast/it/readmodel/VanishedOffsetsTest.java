// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.it.readmodel.ReadModelContract.awaitError;
import static io.holdfast.it.readmodel.ReadModelContract.catchUp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.testkit.CassandraExtension;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that start after the database has lost its offsets. */
@Tag("slow")
@Tag("sql")
class VanishedOffsetsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final HikariDataSource pool =
      EffectLog.pool("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
  private final EffectLog log = new EffectLog(pool).create();

  private String keyspace;

  @BeforeEach
  void takeKeyspace() {
    keyspace = KEYSPACES.empty();
  }

  @AfterEach
  void closePool() {
    pool.close();
  }

  /**
   * The first node hands over to the second, and that to a third, which has never met the first.
   */
  @ParameterizedTest
  @ValueSource(strings = {"DROP TABLE ", "DELETE FROM "})
  void aRollingRestartIsNoBeginning(String removal) {
    try (TestCluster cluster = startCluster()) {
      JdbcReadModel model = handleOneEvent(cluster);
      removeBookkeeping(removal);

      for (int restart = 0; restart < 2; restart++) {
        JdbcReadModel next = start(cluster.addNode());
        await().until(() -> log.count("effects") > 1 || knowsOfTheLoss(next));
        assertThat(log.count("effects")).isEqualTo(1);
        cluster.leave(cluster.node(0));
        awaitError(next, "no offset", "rebuild");
        model = next;
      }

      get(model.rebuild(EffectLog::clear));
      catchUp(model);
      assertThat(log.count("effects")).isEqualTo(1);
    }
  }

  @Test
  void aStartOfAllNodesOnAnEmptiedDatabaseIsABeginning() {
    try (TestCluster cluster = startCluster()) {
      handleOneEvent(cluster);
    }
    removeBookkeeping("DROP TABLE ");
    log.execute("DELETE FROM effects");
    try (TestCluster cluster = startCluster()) {
      catchUp(start(cluster.node(0)));
      assertThat(log.count("effects")).isEqualTo(1);
    }
  }

  /** A node's status has this error from its own look at the database. */
  private static boolean knowsOfTheLoss(JdbcReadModel model) {
    return ReadModelContract.status(model)
        .error()
        .orElse("")
        .matches("its offset cannot be read: .*no offset.*");
  }

  private TestCluster startCluster() {
    return TestCluster.start(
        CASSANDRA, keyspace, 1, ReadModelContract.SETTINGS, ReadModelContract::configured);
  }

  private JdbcReadModel handleOneEvent(TestCluster cluster) {
    get(cluster.store(0).streams("Booking", Booking.class).append("a", new Booked(1)));
    JdbcReadModel model = start(cluster.node(0));
    catchUp(model);
    return model;
  }

  private JdbcReadModel start(TestCluster.Node node) {
    JdbcReadModel model =
        ReadModelContract.named(pool, "seats")
            .build(node.store().streams("Booking", Booking.class), EffectLog::add)
            .start();
    get(model.subscription().started());
    return model;
  }

  private void removeBookkeeping(String removal) {
    Stream.of("offsets", "streams", "batches", "parked")
        .forEach(table -> log.execute(removal + "holdfast_" + table));
  }
}
