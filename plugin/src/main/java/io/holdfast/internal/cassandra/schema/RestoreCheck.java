// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.schema.SchemaCheck.Truncation;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.cassandra.states.SubjectKeysTable;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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

  /** Adds refusals and warnings to {@code check}. */
  static CompletionStage<Void> run(SetupRequests requests, LiveSchema live, SchemaCheck check) {
    if (live.tables().containsKey(PLAN)) {
      check.refuse(
          "`holdfast prepare-restore` has not finished, so tables may be missing or have old rows. Run it again, and load the backup");
    }
    // A truncation needs all replicas, so one node's record is enough.
    return requests
        .rows(Truncations.SELECT)
        .thenApply(rows -> truncations(rows.get(0), live))
        .thenCompose(found ->
            found.isEmpty()
                ? CompletableFuture.<Void>completedFuture(null)
                : paxosStatePurging(requests)
                    .thenAccept(purging -> found.forEach(one -> check.truncated(one, purging))))
        .exceptionally(failure -> {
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

  private static List<Truncation> truncations(Row local, LiveSchema live) {
    List<Truncation> found = new ArrayList<>();
    live.tables()
        .forEach((name, row) -> {
          long millis = Truncations.millisOf(local, row.getUuid("id"));
          if (millis > 0 && CONDITIONAL.contains(name)) {
            Instant at = Instant.ofEpochMilli(millis);
            found.add(new Truncation(name, at, row.getInt("gc_grace_seconds")));
          }
        });
    return found;
  }
}
