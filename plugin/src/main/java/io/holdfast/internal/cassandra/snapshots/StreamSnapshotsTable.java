// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

import static io.holdfast.internal.cassandra.snapshots.StreamSnapshotsKeys.checkedVersion;
import static io.holdfast.internal.cassandra.snapshots.StreamSnapshotsKeys.checksumRow;
import static io.holdfast.internal.cassandra.snapshots.StreamSnapshotsKeys.hasChecksum;
import static io.holdfast.internal.cassandra.snapshots.StreamSnapshotsKeys.isChecksumRow;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.table.Checksum;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.ObjectColumns;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.serialization.SerializedPayload;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;

/**
 * The table {@code stream_snapshots}: cached states of event store streams. A state includes the
 * events from {@code first_version} to {@code version}. Here, the schema version is that of the
 * application's state, not of the keyspace.
 *
 * <p>Write times follow from versions, so no clock and no order of requests matters:
 *
 * <ul>
 *   <li>A snapshot of a higher version has a later write time, and so it remains.
 *   <li>A second save at one version gets the next write time of that version. With an equal one,
 *       Cassandra would choose between the two for each column.
 *   <li>A deletion of events deletes the snapshots that include them, at a time above all versions.
 *       Such a snapshot is never valid again, so the deletion also hides one that arrives later.
 * </ul>
 *
 * <p>A checksum has a row of its own; see {@link StreamSnapshotsKeys}.
 */
public final class StreamSnapshotsTable {

  public static final TableDefinition DEFINITION =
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
          WITH read_repair = 'BLOCKING'\
          """);

  /** An insert up to its schema version. {@code %<s} repeats the keyspace of the DELETE. */
  private static final String BEGIN_INSERT =
      " INSERT INTO %<s.stream_snapshots (stream_id, first_version, name, schema_version, version,"
          + " state_type, content_type, state) VALUES (:stream, :first, :name,";

  /** Deletes all between the checksum's row, {@code :lowest}, and the snapshot's, {@code :own}. */
  private static final String BEGIN_SAVE =
      "BEGIN UNLOGGED BATCH USING TIMESTAMP :time"
          + " DELETE FROM %s.stream_snapshots WHERE stream_id = :stream AND first_version = :first"
          + " AND name = :name AND schema_version > :lowest AND schema_version < :own;"
          + BEGIN_INSERT
          + " :own, :version, :type, :content, :state);";

  private static final TableStatement SAVE =
      DEFINITION.statement(
          BEGIN_SAVE + BEGIN_INSERT + " :lowest, null, null, null, :checksum); APPLY BATCH");
  private static final TableStatement SAVE_WITHOUT_CHECKSUM =
      DEFINITION.statement(BEGIN_SAVE + " APPLY BATCH");

  private static final String SELECT_ROWS =
      "SELECT stream_id, first_version, name, schema_version, version, state_type, content_type,"
          + " state, writetime(state) FROM %s.stream_snapshots";

  private static final TableStatement SELECT =
      DEFINITION.statement(
          SELECT_ROWS
              + " WHERE stream_id = ? AND first_version = ? AND name = ? AND schema_version IN (?, ?)");
  public static final TableStatement SCAN =
      DEFINITION.scan(SELECT_ROWS + " WHERE token(stream_id) > ? AND token(stream_id) <= ?");
  private static final TableStatement DELETE =
      DEFINITION.statement(
          "DELETE FROM %s.stream_snapshots USING TIMESTAMP ?"
              + " WHERE stream_id = ? AND first_version <= ?");

  /** Above the write times of earlier builds, which are the versions themselves. */
  private static final long SNAPSHOT_TIME_BASE = 1_000_000_000_000L;

  /** The number of write times that each version has. */
  private static final long TIMES_PER_VERSION = 1_000;

  /** Above all snapshots. Each deletion has a later write time than those that it covers. */
  private static final long DELETION_TIME_BASE = 1_000_000_000_000_000L;

  /** A read reserves at least this much memory: half of the size limit of snapshots. */
  private static final int MIN_RESERVED_BYTES = 512 << 10;

  private final Requests requests;
  private final Statements statements;
  private final ReadBudget budget;
  private final CassandraSettings settings;
  private final LargestLately largest = new LargestLately();

  public StreamSnapshotsTable(
      Requests requests, Statements statements, ReadBudget budget, CassandraSettings settings) {
    this.settings = settings;
    this.requests = requests;
    this.statements = statements;
    this.budget = budget;
  }

  /** Empties the table. No node may run, and all Cassandra nodes must be up. */
  public CompletionStage<Void> truncate() {
    return requests
        .send(DEFINITION.truncation(settings), "empty the table 'stream_snapshots'")
        .thenApply(done -> null);
  }

  /** A stored snapshot, which is changed if it does not match its checksum. */
  private record Found(SerializedSnapshot snapshot, long writeTime, boolean isChanged) {}

  /**
   * Saves a snapshot, unless one with the same key and a higher version is stored. Deletes those of
   * lower schema versions.
   */
  public CompletionStage<Void> save(SerializedSnapshot snapshot) {
    return StorageException.withoutEffect(find(snapshot.key()))
        .thenCompose(found ->
            found.isPresent() && isRedundant(snapshot, found.get())
                ? completedFuture(null)
                : insert(snapshot, writeTime(snapshot.version(), found)));
  }

  private static boolean isRedundant(SerializedSnapshot snapshot, Found found) {
    SerializedSnapshot stored = found.snapshot();
    return !found.isChanged() && (stored.version() > snapshot.version() || stored.equals(snapshot));
  }

  /** The write time after that of the stored snapshot, but within the times of this version. */
  private static long writeTime(long version, Optional<Found> found) {
    long first = firstTimeOf(version);
    long next = found.map(stored -> stored.writeTime() + 1).orElse(first);
    return Math.max(first, Math.min(next, firstTimeOf(version + 1) - 1));
  }

  private static long firstTimeOf(long version) {
    return SNAPSHOT_TIME_BASE + version * TIMES_PER_VERSION;
  }

  private CompletionStage<Void> insert(SerializedSnapshot snapshot, long writeTime) {
    SerializedSnapshot.Key key = snapshot.key();
    boolean hasChecksum = hasChecksum(key.schemaVersion());
    BoundStatement save =
        statements
            .get(hasChecksum ? SAVE : SAVE_WITHOUT_CHECKSUM)
            .bind()
            .setLong("time", writeTime)
            .setString("stream", key.streamId())
            .setLong("first", key.firstVersion())
            .setString("name", key.name())
            .setInt("lowest", hasChecksum ? checksumRow(key.schemaVersion()) : Integer.MIN_VALUE)
            .setInt("own", key.schemaVersion())
            .setLong("version", snapshot.version())
            .setString("type", snapshot.type())
            .setString("content", snapshot.state().contentType())
            .setBytesUnsafe("state", snapshot.state().bytes().asByteBuffer());
    BoundStatement whole = hasChecksum ? save.setBytesUnsafe("checksum", checksum(snapshot)) : save;
    return write(whole, "save a snapshot of stream '%s'", key.streamId());
  }

  private CompletionStage<Void> write(BoundStatement statement, String operation, String streamId) {
    return requests.send(statement, operation, streamId).thenApply(done -> null);
  }

  private static ByteBuffer checksum(SerializedSnapshot snapshot) {
    return Columns.of(
        new Checksum()
            .add(snapshot.key().streamId())
            .add(snapshot.version())
            .add(snapshot.type())
            .add(snapshot.state().contentType())
            .add(snapshot.state().bytes())
            .value());
  }

  /** Empty also if the snapshot was changed. It is only a copy, and the next one replaces it. */
  public CompletionStage<Optional<SerializedSnapshot>> read(SerializedSnapshot.Key key) {
    return find(key)
        .thenApply(found -> {
          if (found.isEmpty() || !found.get().isChanged()) {
            return found.map(Found::snapshot);
          }
          // No static field: PrintSchema loads this class, and must not start the logging.
          LoggerFactory.getLogger(StreamSnapshotsTable.class)
              .warn(
                  "The snapshot '{}' of stream '{}' is ignored, since it does not match its checksum",
                  key.name(),
                  key.streamId());
          return Optional.empty();
        });
  }

  /** If this row of {@link #SCAN} is a checksum's row, returns the key of its snapshot. */
  public static Optional<SerializedSnapshot.Key> checkedKey(Row row) {
    int stored = row.getInt("schema_version");
    return !isChecksumRow(stored)
        ? Optional.empty()
        : Optional.of(
            new SerializedSnapshot.Key(
                requireNonNull(row.getString("stream_id")),
                row.getLong("first_version"),
                requireNonNull(row.getString("name")),
                checkedVersion(stored)));
  }

  public CompletionStage<Boolean> isChanged(SerializedSnapshot.Key key) {
    return find(key).thenApply(found -> found.filter(Found::isChanged).isPresent());
  }

  private CompletionStage<Optional<Found>> find(SerializedSnapshot.Key key) {
    String operation = "read a snapshot of '%s'".formatted(key.streamId());
    Need need = Need.of(Math.max(MIN_RESERVED_BYTES, largest.bytes()));
    return budget.with(Use.byNode(), operation, need, room -> selectAndJoin(key));
  }

  private CompletionStage<Optional<Found>> selectAndJoin(SerializedSnapshot.Key key) {
    String id = key.streamId();
    int ownRow = key.schemaVersion();
    int checksumOrOwnRow = hasChecksum(ownRow) ? checksumRow(ownRow) : ownRow;
    BoundStatement select =
        statements.get(SELECT).bind(id, key.firstVersion(), key.name(), ownRow, checksumOrOwnRow);
    return requests
        .readAll(select, () -> "read a snapshot of stream '%s'".formatted(id))
        .thenApply(rows -> joinRows(key, rows));
  }

  /** Joins a snapshot's row and its checksum's. One that lacks columns was never acknowledged. */
  private Optional<Found> joinRows(SerializedSnapshot.Key key, List<Row> rows) {
    Row row = null;
    ByteBuffer checksum = null;
    for (Row next : rows) {
      if (next.getInt("schema_version") == key.schemaVersion()) {
        row = next;
      } else {
        checksum = next.getBytesUnsafe("state");
      }
    }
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
    largest.saw(state.bytes().size()); // Later reads reserve as much.
    SerializedSnapshot snapshot =
        new SerializedSnapshot(
            key, row.getLong("version"), requireNonNull(row.getString("state_type")), state);
    boolean isChanged = checksum != null && !checksum.equals(checksum(snapshot));
    return Optional.of(new Found(snapshot, row.getLong("writetime(state)"), isChanged));
  }

  /** Deletes the snapshots of all states that include an event up to a version. */
  public CompletionStage<Void> deleteTo(String streamId, long version) {
    return delete(streamId, version, DELETION_TIME_BASE + version);
  }

  /** Deletes the snapshots that end by a version. Later ones survive by their higher write time. */
  public CompletionStage<Void> deleteEndingBy(String streamId, long version) {
    return delete(streamId, version, firstTimeOf(version + 1) - 1);
  }

  private CompletionStage<Void> delete(String streamId, long version, long writeTime) {
    BoundStatement delete = statements.get(DELETE).bind(writeTime, streamId, version);
    return write(delete, "delete snapshots of stream '%s'", streamId);
  }
}
