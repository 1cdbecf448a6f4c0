// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.schema.SchemaCheck.Truncation;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.cassandra.states.SubjectKeysTable;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a start after an unfinished {@code holdfast prepare-restore}, and warns of tables that
 * were emptied by {@code TRUNCATE}. A truncation does not empty {@code system.paxos}, so an old
 * conditional write may be applied again, over a restored row. It is only a warning, because this
 * happens only if a replica had missed the write, which a node cannot see.
 */
public final class RestoreCheck {
  /** The table that exists while a restore is prepared. */
  public static final String PLAN = "restore_preparation";

  private static final Logger LOG = LoggerFactory.getLogger(RestoreCheck.class);

  /** The tables in which a conditional write that is applied again may replace a restored row. */
  private static final Set<String> CONDITIONAL =
      Schema.TABLES.stream()
          .filter(table -> table != SubjectKeysTable.DEFINITION) // A restore keeps its rows.
          .filter(table -> table.statements().stream().anyMatch(TableStatement::isConditional))
          .map(TableDefinition::name)
          .collect(Collectors.toUnmodifiableSet());

  private RestoreCheck() {}

  /** Adds refusals and warnings to {@code check}, given rows of {@code system_schema.tables}. */
  static CompletionStage<Void> run(SetupRequests requests, List<Row> tables, SchemaCheck check) {
    if (tables.stream().anyMatch(row -> PLAN.equals(name(row)))) {
      check.unfinishedPreparation();
    }
    // A truncation needs all replicas, so one node's record is enough.
    return requests
        .rows("SELECT truncated_at FROM system.local")
        .thenApply(rows -> truncations(rows.get(0), tables))
        .thenCompose(
            found ->
                found.isEmpty()
                    ? CompletableFuture.<Void>completedFuture(null)
                    : paxosStatePurging(requests)
                        .thenAccept(purging -> found.forEach(one -> check.truncated(one, purging))))
        .exceptionally(
            failure -> {
              LOG.info(
                  "Truncations are not checked, since system.local cannot be read: {}",
                  Stages.unwrap(failure).toString());
              return null;
            });
  }

  /** This setting decides whether old conditional writes expire, and the warning with them. */
  private static CompletionStage<String> paxosStatePurging(SetupRequests requests) {
    return requests
        .rows("SELECT value FROM system_views.settings WHERE name = 'paxos_state_purging'")
        .thenApply(rows -> String.valueOf(rows.get(0).getString("value")))
        .exceptionally(failure -> "not readable in system_views.settings");
  }

  private static List<Truncation> truncations(Row local, List<Row> tables) {
    List<Truncation> found = new ArrayList<>();
    Map<UUID, ByteBuffer> truncations =
        requireNonNull(local.getMap(0, UUID.class, ByteBuffer.class), "truncated_at");
    for (Row table : tables) {
      ByteBuffer truncation = truncations.get(table.getUuid("id"));
      if (truncation != null && CONDITIONAL.contains(name(table))) {
        Instant at = Instant.ofEpochMilli(millisOf(truncation));
        found.add(new Truncation(name(table), at, table.getInt("gc_grace_seconds")));
      }
    }
    return found;
  }

  /** A value of {@code truncated_at} has a position in Cassandra's commit log, and the time. */
  static long millisOf(ByteBuffer truncation) {
    return truncation.getLong(truncation.limit() - Long.BYTES);
  }

  private static String name(Row table) {
    return String.valueOf(table.getString("table_name"));
  }
}
