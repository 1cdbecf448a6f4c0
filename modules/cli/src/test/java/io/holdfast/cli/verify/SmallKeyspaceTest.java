// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Verifications of a keyspace with one stream. */
@Tag("slow")
@Tag("cli")
class SmallKeyspaceTest {

  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  private long count(String view, String table) {
    return CASSANDRA
        .session()
        .execute(
            "SELECT * FROM system_views.%s WHERE keyspace_name = ?".formatted(view),
            tool.keyspace())
        .all()
        .stream()
        .filter(row -> String.valueOf(row.getString("table_name")).matches(table))
        .mapToLong(row -> row.getLong("count"))
        .sum();
  }

  private static Report verify(KeyspaceReader reader) {
    return new Verification(
            reader,
            new Verification.Settings(2, 1_000_000, Duration.ZERO, 1 << 20, Optional.empty()),
            line -> {})
        .run();
  }

  @Test
  void skipsEmptyRangesAndFindsTheEndOfAStreamOnce() throws Exception {
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace())) {
      for (int i = 0; i < 100; i++) {
        node.append("Only", 1);
      }
    }
    CASSANDRA.session().execute("TRUNCATE %s.commit_log".formatted(tool.keyspace()));
    try (KeyspaceReader reader = tool.open()) {
      long readsBefore = count("local_read_latency", "events");
      Report report = verify(reader);

      assertThat(report.events()).isEqualTo(100);
      assertThat(report.findings()).extracting(Finding::kind).contains(FindingKind.UNADOPTED_BATCH);
      assertThat(count("local_scan_latency", "snapshot.*|durable_states|subject_keys"))
          .as("empty tables")
          .isBetween(1L, 20L);
      assertThat(count("local_read_latency", "events") - readsBefore).isBetween(100L, 200L);
    }
  }

  @Test
  void anOffsetMayBeAfterTheEndOfAClosedLog() throws Exception {
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace())) {
      node.append("Only", 1);
    }
    CqlSession session = CASSANDRA.session();
    session.execute(
        "INSERT INTO %s.subscriptions (name, instances, generation, begins_at, paused) VALUES ('all', 1, now(), '2:1.3', false)"
            .formatted(tool.keyspace()));
    try (KeyspaceReader reader = tool.open()) {
      for (boolean closed : List.of(false, true)) {
        session.execute(
            "UPDATE %s.writers SET log_end = 2, closed = ? WHERE bucket = 0 AND number = 1"
                .formatted(tool.keyspace()),
            closed);
        assertThat(verify(reader).findings())
            .extracting(Finding::kind)
            .isEqualTo(closed ? List.of() : List.of(FindingKind.OFFSET_BEYOND_LOG));
      }
    }
  }
}
