// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The table {@code import_fingerprints}, with which an import skips unchanged ids. Nodes do not
 * know it. A row that is lost or outdated costs only time. Thread-safe.
 */
public final class FingerprintsTable {
  public static final String NAME = "import_fingerprints";

  /** Ids share this many partitions, because a scan costs more for a partition than for a row. */
  private static final int BUCKETS = 1024;

  private static final String COLUMNS =
      "bucket, persistence_id, highest_seq_nr, rows_hash, state_hash";

  /**
   * An id at the time when it was equal on both sides.
   *
   * @param highest the highest sequence number of the source's rows
   * @param rows the sum of the hashes of these rows
   * @param state a hash of the source's deletion and of the target's owner
   */
  public record Fingerprint(String persistenceId, long highest, long rows, long state) {}

  private final Requests requests;
  private final UUID eventsTableId;
  private final PreparedStatement insert;
  private final PreparedStatement scan;
  private final LargestLately largestRow = new LargestLately();

  private FingerprintsTable(KeyspaceReader reader, UUID eventsTableId) {
    this.requests = reader.requests();
    this.eventsTableId = eventsTableId;
    this.insert =
        prepare(
            reader.session(),
            "INSERT INTO %s." + NAME + " (" + COLUMNS + ") VALUES (?, ?, ?, ?, ?)");
    this.scan =
        prepare(
            reader.session(),
            "SELECT "
                + COLUMNS
                + " FROM %s."
                + NAME
                + " WHERE token(bucket) > ? AND token(bucket) <= ?");
  }

  private static PreparedStatement prepare(KeyspaceSession keyspace, String cql) {
    return keyspace.session().prepare(new TableStatement(cql).with(keyspace.settings()));
  }

  /** The statement that creates the table. */
  public static String create(String keyspace) {
    return "CREATE TABLE IF NOT EXISTS %s.%s (bucket int, persistence_id text, highest_seq_nr bigint, rows_hash bigint, state_hash bigint, PRIMARY KEY (bucket, persistence_id))"
        .formatted(keyspace, NAME);
  }

  /**
   * Prepares the statements; empty if the table does not exist. Blocks.
   *
   * @param create whether to create a missing table, if the settings and the role allow that
   */
  public static Optional<FingerprintsTable> open(KeyspaceReader reader, boolean create) {
    CassandraSettings settings = reader.session().settings();
    SetupRequests setup = new SetupRequests(reader.session().session(), settings);
    try {
      Map<String, UUID> tables = new HashMap<>();
      setup
          .rows(
              "SELECT table_name, id FROM system_schema.tables WHERE keyspace_name = '%s'"
                  .formatted(reader.keyspace()))
          .toCompletableFuture()
          .join()
          .forEach(row -> tables.put(row.getString(0), row.getUuid(1)));
      if (!tables.containsKey(NAME)) {
        if (!create || !settings.createSchema()) {
          return Optional.empty();
        }
        setup.runAll(List.of(create(reader.keyspace()))).toCompletableFuture().join();
      }
      return Optional.of(
          new FingerprintsTable(reader, requireNonNull(tables.get(EventsTable.DEFINITION.name()))));
    } catch (CompletionException | DriverException e) {
      Throwable failure = Stages.unwrap(e);
      if (failure.getCause() instanceof UnauthorizedException) {
        return Optional.empty();
      }
      throw Failures.translate("open the table " + NAME, failure, Failures.Sent.PLAIN);
    }
  }

  /** The id of the table {@code events}. A restore changes it, which outdates all fingerprints. */
  public UUID eventsTableId() {
    return eventsTableId;
  }

  public CompletionStage<Void> store(Fingerprint print) {
    String id = print.persistenceId();
    return requests
        .send(
            insert.bind(
                Math.floorMod(id.hashCode(), BUCKETS),
                id,
                print.highest(),
                print.rows(),
                print.state()),
            "store the fingerprint of '%s'",
            id)
        .thenApply(stored -> null);
  }

  public TableScan<Fingerprint> scan(TokenRange range) {
    return new TableScan<>(
            requests,
            largestRow,
            scan.bind(range.after(), range.upTo()),
            "scan fingerprints",
            row ->
                new Fingerprint(
                    requireNonNull(row.getString(1)),
                    row.getLong(2),
                    row.getLong(3),
                    row.getLong(4)))
        .inLongPages();
  }
}
