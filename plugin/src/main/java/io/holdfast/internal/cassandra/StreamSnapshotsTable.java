// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.cassandra.ReadBudget.Holder;
import io.holdfast.internal.cassandra.ReadBudget.Share;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.serialization.SerializedPayload;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code stream_snapshots}, with a partition for each stream.
 *
 * <p>Nothing depends on a clock or on the order in which requests arrive. The write time of a
 * snapshot follows from its version, so the one with the highest version remains. A snapshot that
 * is saved again at its version gets the next write time of that version: with an equal one,
 * Cassandra would choose between the two for each column. The deletion of events deletes all
 * snapshots that begin with one of them, with a write time above all versions. Such a snapshot is
 * never valid again, so the deletion also hides one that arrives later.
 */
final class StreamSnapshotsTable {
  static final TableDefinition DEFINITION =
      new TableDefinition(
          "stream_snapshots",
          """
          CREATE TABLE IF NOT EXISTS %s.stream_snapshots (
            stream_id text,
            first_version bigint,
            name text,
            schema_version int,
            version bigint,
            state_type text,
            content_type text,
            state blob,
            PRIMARY KEY (stream_id, first_version, name, schema_version))
          WITH read_repair = 'BLOCKING'""");

  private static final TableStatement SAVE =
      DEFINITION.statement(
          "BEGIN UNLOGGED BATCH USING TIMESTAMP ?"
              + " INSERT INTO %s.stream_snapshots (stream_id, first_version, name, schema_version,"
              + " version, state_type, content_type, state) VALUES (?, ?, ?, ?, ?, ?, ?, ?);"
              + " DELETE FROM %<s.stream_snapshots WHERE stream_id = ? AND first_version = ?"
              + " AND name = ? AND schema_version < ?;"
              + " APPLY BATCH");
  private static final TableStatement SELECT =
      DEFINITION.statement(
          "SELECT version, state_type, content_type, state, writetime(state) FROM %s.stream_snapshots"
              + " WHERE stream_id = ? AND first_version = ? AND name = ? AND schema_version = ?");
  private static final TableStatement DELETE =
      DEFINITION.statement(
          "DELETE FROM %s.stream_snapshots USING TIMESTAMP ?"
              + " WHERE stream_id = ? AND first_version <= ?");

  /** Above the write times of earlier builds, which are the versions themselves. */
  private static final long SNAPSHOT_TIMES = 1_000_000_000_000L;

  /** The number of write times that each version has. */
  private static final long TIMES_OF_A_VERSION = 1_000;

  /** Above all snapshots. Each deletion has a later write time than those that it covers. */
  private static final long DELETION_TIMES = 1_000_000_000_000_000L;

  /**
   * What a snapshot in flight counts as, unless larger ones were read lately: half of the largest
   * size, like an event.
   */
  private static final int COUNTED_BYTES = 512 << 10;

  private final Requests requests;
  private final Statements statements;
  private final ReadBudget budget;
  private final LargestLately largest = new LargestLately();

  StreamSnapshotsTable(Requests requests, Statements statements, ReadBudget budget) {
    this.requests = requests;
    this.statements = statements;
    this.budget = budget;
  }

  /** A stored snapshot. */
  private record Found(SerializedSnapshot snapshot, long writeTime) {}

  /**
   * Saves a snapshot, unless one with the same key and a higher version is stored. Deletes those of
   * lower schema versions.
   */
  CompletionStage<Void> save(SerializedSnapshot snapshot) {
    return StorageException.withoutEffect(find(snapshot.key()))
        .thenCompose(
            found ->
                found.isPresent() && isCovered(snapshot, found.get().snapshot())
                    ? completedFuture(null)
                    : insert(snapshot, writeTime(snapshot.version(), found)));
  }

  private static boolean isCovered(SerializedSnapshot snapshot, SerializedSnapshot stored) {
    return stored.version() > snapshot.version() || stored.equals(snapshot);
  }

  /** The first write time of a version, or the one after that of the stored snapshot. */
  private static long writeTime(long version, Optional<Found> found) {
    long first = SNAPSHOT_TIMES + version * TIMES_OF_A_VERSION;
    long next = found.map(stored -> stored.writeTime() + 1).orElse(first);
    return Math.max(first, Math.min(next, first + TIMES_OF_A_VERSION - 1));
  }

  private CompletionStage<Void> insert(SerializedSnapshot snapshot, long writeTime) {
    SerializedSnapshot.Key key = snapshot.key();
    return send(
            "save a snapshot of",
            SAVE,
            key.streamId(),
            writeTime,
            key.streamId(),
            key.firstVersion(),
            key.name(),
            key.schemaVersion(),
            snapshot.version(),
            snapshot.type(),
            snapshot.state().contentType(),
            snapshot.state().bytes().asByteBuffer(),
            key.streamId(),
            key.firstVersion(),
            key.name(),
            key.schemaVersion())
        .thenApply(saved -> null);
  }

  CompletionStage<Optional<SerializedSnapshot>> read(SerializedSnapshot.Key key) {
    return find(key).thenApply(found -> found.map(Found::snapshot));
  }

  private CompletionStage<Optional<Found>> find(SerializedSnapshot.Key key) {
    Share share =
        budget.open(Holder.NODE, null, "read a snapshot of '%s'".formatted(key.streamId()));
    long reserved = Math.max(COUNTED_BYTES, largest.bytes());
    return share
        .acquire(reserved, reserved)
        .thenCompose(
            granted ->
                send(
                    "read a snapshot of",
                    SELECT,
                    key.streamId(),
                    key.streamId(),
                    key.firstVersion(),
                    key.name(),
                    key.schemaVersion()))
        .thenApply(result -> snapshot(key, result.one()))
        .whenComplete((read, failure) -> share.close());
  }

  /** A row that lacks columns was never acknowledged. */
  private Optional<Found> snapshot(SerializedSnapshot.Key key, @Nullable Row row) {
    if (row == null
        || row.isNull("version")
        || row.isNull("state_type")
        || row.isNull("content_type")
        || row.isNull("state")) {
      return Optional.empty();
    }
    SerializedPayload state =
        new SerializedPayload(
            requireNonNull(row.getString("content_type")),
            ObjectColumns.bytes(row.getBytesUnsafe("state")));
    largest.saw(state.bytes().size());
    return Optional.of(
        new Found(
            new SerializedSnapshot(
                key, row.getLong("version"), requireNonNull(row.getString("state_type")), state),
            row.getLong("writetime(state)")));
  }

  /** Deletes the snapshots of all states that include an event up to a version. */
  CompletionStage<Void> deleteTo(String streamId, long version) {
    return send(
            "delete snapshots of", DELETE, streamId, DELETION_TIMES + version, streamId, version)
        .thenApply(deleted -> null);
  }

  private CompletionStage<AsyncResultSet> send(
      String operation, TableStatement statement, String streamId, Object... values) {
    return requests.send(
        statements.get(statement).bind(values), "%s stream '%s'", operation, streamId);
  }
}
