// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.List;

/**
 * Detects an idle node of schema version 7 or 8. Its only trace is a prepared statement, the probe,
 * which it sends every 20–25 s and later builds never send. So make Cassandra forget the statement,
 * and watch whether somebody prepares it again. Methods block, and throw the driver's exceptions.
 */
record FormerProbe(KeyspaceSession keyspace) {
  private static final Duration WATCH = Duration.ofSeconds(40);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Whether some node still sends the probe. */
  boolean isSent() {
    if (!isPrepared()) {
      return false;
    }
    forget();
    for (long i = 0; i < WATCH.dividedBy(PAUSE); i++) {
      Stages.after(PAUSE).toCompletableFuture().join();
      if (isPrepared()) {
        return true;
      }
    }
    return false;
  }

  private boolean isPrepared() {
    String text = "SELECT value, now() FROM %s.settings WHERE name = ?".formatted(name());
    return keyspace.askEachServer("SELECT query_string FROM system.prepared_statements").stream()
        .anyMatch(row -> text.equals(row.string("query_string")));
  }

  /** Changes an option and changes it back. Cassandra then forgets the table's statements. */
  private void forget() {
    SimpleStatement select =
        statement(
            "SELECT gc_grace_seconds FROM system_schema.tables WHERE keyspace_name = '%s' AND table_name = 'settings'"
                .formatted(name()));
    int grace = requireNonNull(keyspace.session().execute(select).one(), "settings").getInt(0);
    for (int seconds : List.of(grace + 1, grace)) {
      keyspace
          .session()
          .execute(
              statement(
                      "ALTER TABLE %s.settings WITH gc_grace_seconds = %s"
                          .formatted(name(), seconds))
                  .setTimeout(WATCH));
    }
  }

  private String name() {
    return keyspace.settings().keyspace();
  }

  private SimpleStatement statement(String cql) {
    return SimpleStatement.newInstance(cql)
        .setExecutionProfileName(keyspace.settings().driverProfile());
  }
}
