// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.ResultSet;
import io.holdfast.cli.Application;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator deletes a stream's partition with CQL while its owner runs. */
@Tag("slow")
@Tag("cli")
class DeletedPartitionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String HIDDEN = "Order|hidden";

  private final Scene scene = new Scene(CASSANDRA);

  private void hideAnAppend(Application node) throws Exception {
    node.append(HIDDEN, 2);
    scene.execute("DELETE FROM KS.events WHERE persistence_id = ? AND partition_nr = 0", HIDDEN);
    assertThat(node.append(HIDDEN, 1)).isEqualTo(3);
    assertThat(scene.rows("events")).noneMatch(row -> row.contains(HIDDEN));
  }

  @Test
  void theOwnerReportsItThoughNobodyReadsTheStream() throws Exception {
    try (Application node = scene.start()) {
      for (String stream : List.of("Cart|intact", "Cart|deleted", "Cart|truncated")) {
        node.append(stream, 2);
      }
      get(node.store().deleteStream("Cart|deleted", ExpectedVersion.any()));
      get(node.store().truncateStream("Cart|truncated", 3));
      hideAnAppend(node);

      HoldfastHealthCheck health = new HoldfastHealthCheck(node.system().classicSystem());
      await().until(() -> health.recentProblems().containsKey("events-missing"));
      assertThat(health.recentProblems().get("events-missing"))
          .contains(HIDDEN)
          .doesNotContain("Cart");
      assertThat(node.append("Cart|intact", 1)).isEqualTo(3);
    }
    scene.run(0, "repair --stopped --apply -y --give-up-events " + HIDDEN);
    try (Application next = scene.start()) {
      assertThat(next.append(HIDDEN, 1)).isEqualTo(1);
      assertThat(get(next.store().readStream(HIDDEN)).events()).hasSize(1);
    }
  }

  @Test
  void theOwnerReportsItThoughAnotherNodeHasReusedTheVersion() throws Exception {
    try (Application node = scene.start()) {
      hideAnAppend(node);
      try (Application next = scene.start()) {
        assertThat(next.append(HIDDEN, 3)).isEqualTo(3);
      }

      HoldfastHealthCheck health = new HoldfastHealthCheck(node.system().classicSystem());
      await().until(() -> health.recentProblems().containsKey("events-missing"));
    }
  }

  /** So a node that does not read this partition gets the same answers in both histories. */
  @Test
  void cassandraAnswersAHiddenWriteLikeAStoredOne() throws Exception {
    scene.fill(HIDDEN);
    String row = scene.rows("events").get(0);
    long epoch = scene.execute("SELECT writetime(header) FROM KS.events").get(0).getLong(0);
    String insert =
        "INSERT INTO %s.events JSON ? DEFAULT UNSET USING TIMESTAMP %s"
            .formatted(scene.tool.keyspace(), epoch);
    List<Object> stored = contentOf(CASSANDRA.session().execute(insert, row));
    scene.execute("DELETE FROM KS.events WHERE persistence_id = ? AND partition_nr = 0", HIDDEN);
    assertThat(contentOf(CASSANDRA.session().execute(insert, row))).isEqualTo(stored);
    assertThat(scene.rows("events")).isEmpty();
  }

  private static List<Object> contentOf(ResultSet answer) {
    var info = answer.getExecutionInfo();
    return List.of(
        answer.all(), info.getWarnings(), info.getIncomingPayload(), info.getResponseSizeInBytes());
  }

  @Test
  void theOwnersReadsFailAndVerifyFindsItEvenAfterATakeover() throws Exception {
    try (Application node = scene.start()) {
      hideAnAppend(node);
      assertThatThrownBy(() -> get(node.store().readStream(HIDDEN)))
          .hasMessageContaining("missing");
    }
    assertThat(scene.run(1, "verify").toString()).contains(HIDDEN);
    try (Application next = scene.start()) {
      assertThat(next.append(HIDDEN, 3)).isEqualTo(3);
    }
    assertThat(scene.run(1, "verify").toString()).contains(HIDDEN);
  }
}
