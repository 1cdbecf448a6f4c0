// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.cli.Application;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.cassandra.events.EventHeader;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.writerlog.LogRow;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Predicate;

/** Damages a keyspace with CQL, and notes what is to be found. */
public final class Damages {
  private static final long EARLY_EPOCH = 1_000;
  private static final String CHANGED_CONTENT =
      "its payload, content type or metadata does not match its checksum";

  private final CqlSession session;
  private final String keyspace;
  private final KeyspaceReader reader;
  private final List<Finding> planted = new ArrayList<>();

  /**
   * @param reader of the same keyspace
   */
  public Damages(CqlSession session, KeyspaceReader reader) {
    this.session = session;
    this.keyspace = reader.keyspace();
    this.reader = reader;
  }

  /** A stream for a kind of damage. Its first batch has three events, the next two have one. */
  static String stream(FindingKind kind) {
    return "Damaged|" + kind;
  }

  private List<Row> execute(String statement, Object... values) {
    return session.execute(String.format(Locale.ROOT, statement, keyspace), values).all();
  }

  private void plant(FindingKind kind, String subject, long first, long last, String detail) {
    planted.add(new Finding(kind, subject, first, last, detail));
  }

  private void plant(FindingKind kind, String subject, long number) {
    plant(kind, subject, number, number, "");
  }

  /** Damages everything, and returns the findings that this must lead to. */
  List<Finding> plantAll() throws Exception {
    loseEvents();
    changeEvents();
    changeStreams();
    changeLogs();
    changeSnapshots();
    changeWriters();
    return planted;
  }

  private void loseEvents() {
    String single = stream(FindingKind.MISSING_EVENTS);
    deleteEvent("", single, 4);
    plant(FindingKind.MISSING_EVENTS, single, 4);

    String last = stream(FindingKind.SILENT_WRITER);
    deleteEvent("", last, 5);
    plant(FindingKind.MISSING_EVENTS, last, 5);

    execute("DELETE FROM %s.events WHERE persistence_id = 'Still|2' AND partition_nr IN (0, 1, 2)");
    plant(FindingKind.MISSING_EVENTS, "Still|2", 1, 27, "");

    String batch = stream(FindingKind.PARTIAL_BATCH);
    deleteEvent("", batch, 2);
    plant(FindingKind.PARTIAL_BATCH, batch, 2);

    String row = stream(FindingKind.INCOMPLETE_EVENTS);
    deleteEvent("json", row, 4);
    plant(FindingKind.INCOMPLETE_EVENTS, row, 4, 4, "lacks [json]");
  }

  private void deleteEvent(String column, String stream, long version) {
    execute(
        "DELETE "
            + column
            + " FROM %s.events WHERE persistence_id = ? AND partition_nr = 0 AND seq_nr = ?",
        stream,
        version);
  }

  private void changeEvents() {
    String changed = stream(FindingKind.CHANGED_EVENTS);
    execute(
        "UPDATE %s.events SET json = '{}' WHERE persistence_id = ? AND partition_nr = 0 AND seq_nr"
            + " = 4",
        changed);
    plant(FindingKind.CHANGED_EVENTS, changed, 4, 4, CHANGED_CONTENT);

    // The last row of an actor with a snapshot: without its header, nobody knows the stream's end.
    changeEvent("diary-1", 1, 16, "header = 0x02");
    plant(
        FindingKind.CHANGED_EVENTS,
        "diary-1",
        16,
        16,
        "its header has form 2, but this version of Holdfast knows form 1; if a later version wrote it, use that one");

    String sameTime = stream(FindingKind.CHANGED_SNAPSHOT);
    changeEvent(sameTime, 0, 2, "json = '{\"amount\":900}'");
    plant(FindingKind.CHANGED_EVENTS, sameTime, 2, 2, CHANGED_CONTENT);
    changeEvent(sameTime, 0, 5, "event_type = 'Other'");
    plant(
        FindingKind.CHANGED_EVENTS,
        sameTime,
        5,
        5,
        "its id, type or key does not match its checksum");

    String older = stream(FindingKind.CHANGED_STATE);
    for (long version = 1; version <= 4; version++) {
      copyEvent(older, version, "Older", version, EARLY_EPOCH);
    }
    execute(
        "UPDATE %s.streams SET owner = now(), epoch = ?, head = 4, deleted_to = 0 WHERE persistence_id = 'Older'",
        EARLY_EPOCH + 2);
    changeEvent("Older", 0, 1, "json = 'no JSON'");
    plant(FindingKind.CHANGED_EVENTS, "Older", 1, 1, "its json is no JSON");
    changeEvent("Older", 0, 2, "metadata = '{}'");
    plant(FindingKind.CHANGED_EVENTS, "Older", 2, 2, "it was written without metadata");
    execute(
        "UPDATE %s.events SET event_type = 'Other' WHERE persistence_id = 'Older' AND partition_nr = 0 AND seq_nr = 3");
    plant(
        FindingKind.CHANGED_EVENTS,
        "Older",
        3,
        3,
        "its event_type was written at another time than its header");

    String encrypted = stream(FindingKind.MISSING_KEYS);
    execute(
        "UPDATE %s.events USING TIMESTAMP "
            + epochOf(encrypted, 4)
            + " SET content_type = ? WHERE persistence_id = ? AND partition_nr = 0 AND seq_nr = 4",
        "application/vnd.holdfast.aes-siv; key=\"subject:ann\"; content=\"application/json\"",
        encrypted);
    plant(FindingKind.MISSING_KEYS, encrypted, 4, 4, "subject ann");
    plant(FindingKind.CHANGED_EVENTS, encrypted, 4, 4, CHANGED_CONTENT);

    String returned = stream(FindingKind.EPOCHS_OUT_OF_ORDER);
    bringBack("Still|0", returned);
    plant(
        FindingKind.EPOCHS_OUT_OF_ORDER, returned, 6, 6, "epoch " + EARLY_EPOCH + ", partition 0");

    // The first partition ends with a batch of the events 10 to 12.
    copyEvent("Still|1", 12, "Still|1", 13, epochOf("Still|1", 12));
    plant(FindingKind.MISPLACED_EVENTS, "Still|1", 13, 13, "in partitions 0 and 1");
  }

  /**
   * Stores event 6 of another stream in the place after the fifth and last event, as if an early
   * owner had written it.
   */
  public void bringBack(String other, String stream) {
    copyEvent(other, 6, stream, 6, EARLY_EPOCH);
  }

  /** Changes a row with its own write time, so the greater value wins. */
  public void changeEvent(String stream, long partitionNr, long version, String assignment) {
    execute(
        "UPDATE %s.events USING TIMESTAMP ? SET "
            + assignment
            + " WHERE persistence_id = ? AND partition_nr = ? AND seq_nr = ?",
        epochOf(stream, partitionNr, version),
        stream,
        partitionNr,
        version);
  }

  private long epochOf(String stream, long version) {
    return epochOf(stream, 0, version);
  }

  private long epochOf(String stream, long partitionNr, long version) {
    return execute(
            "SELECT writetime(header) FROM %s.events WHERE persistence_id = ? AND partition_nr = ?"
                + " AND seq_nr = ?",
            stream, partitionNr, version)
        .get(0)
        .getLong(0);
  }

  /** Copies an event within the first partition of streams, as a row without checksums. */
  private void copyEvent(String stream, long version, String toStream, long to, long epoch) {
    Row row =
        execute(
                "SELECT header, event_id, event_type, json FROM %s.events WHERE persistence_id = ?"
                    + " AND partition_nr = 0 AND seq_nr = ?",
                stream, version)
            .get(0);
    ByteBuffer header = requireNonNull(row.getByteBuffer(0));
    SizeBound sizes = EventHeader.decode(header.duplicate()).sizes();
    ByteBuffer storedSizes = ByteBuffer.allocate(10);
    EventHeader.putLength(storedSizes, Math.toIntExact(sizes.to() - sizes.from() + 1));
    EventHeader.putLength(storedSizes, sizes.rowBytes());
    execute(
        "INSERT INTO %s.events (persistence_id, partition_nr, seq_nr, header, event_id, event_type,"
            + " json) VALUES (?, 0, ?, ?, ?, ?, ?) USING TIMESTAMP "
            + epoch,
        toStream,
        to,
        header.limit(header.limit() - storedSizes.position() - 13),
        row.getString(1),
        row.getString(2),
        row.getString(3));
  }

  private void changeStreams() {
    String unknown = stream(FindingKind.UNKNOWN_STREAM);
    execute("DELETE FROM %s.streams WHERE persistence_id = ?", unknown);
    plant(FindingKind.UNKNOWN_STREAM, unknown, 1, 5, "");

    // The others were truncated, so their rows have an owner.
    String restored = stream(FindingKind.FOREIGN_EPOCH);
    execute("UPDATE %s.streams SET epoch = ? WHERE persistence_id = ?", EARLY_EPOCH, restored);
    plant(FindingKind.FOREIGN_EPOCH, restored, 2, 5, "");

    String halfDeleted = stream(FindingKind.UNDELETED_EVENTS);
    deleteHalf(halfDeleted, 4);
    plant(FindingKind.UNDELETED_EVENTS, halfDeleted, 2, 4, "");

    String copied = stream(FindingKind.STALE_COPIES);
    deleteHalf(copied, 3);
    plant(FindingKind.UNDELETED_EVENTS, copied, 1, 3, "");
    plant(FindingKind.STALE_COPIES, copied, 1, 5, "");

    String halfClaimed = stream(FindingKind.UNCLEARED_EVENTS);
    claimHalf(halfClaimed);
    plant(FindingKind.UNCLEARED_EVENTS, halfClaimed, 5);
  }

  /** Records a deletion, and leaves the rows. Somebody must have claimed the stream. */
  public void deleteHalf(String stream, long deletedTo) {
    execute("UPDATE %s.streams SET deleted_to = ? WHERE persistence_id = ?", deletedTo, stream);
  }

  /** Takes a claimed stream over, and leaves the row of event 5. */
  public void claimHalf(String stream) {
    long epoch =
        execute("SELECT epoch FROM %s.streams WHERE persistence_id = ?", stream).get(0).getLong(0);
    execute(
        "UPDATE %s.streams SET epoch = ?, head = 4 WHERE persistence_id = ?", epoch + 2, stream);
  }

  private void changeLogs() throws Exception {
    String middle = stream(FindingKind.UNLOGGED_BATCH);
    forgetLogged(middle, 4);
    plant(FindingKind.UNLOGGED_BATCH, middle, 4);

    String last = stream(FindingKind.UNADOPTED_BATCH);
    forgetLogged(last, 5);
    plant(FindingKind.UNADOPTED_BATCH, last, 5);

    long marker = findLogRows(row -> row.position() > 5 && row.entries().isEmpty()).get(0);
    execute(
        "DELETE FROM %s.commit_log WHERE writer_id = ? AND bucket = 0 AND position = ?",
        writer(1), marker);
    plant(FindingKind.MISSING_LOG_ROWS, writer(1).toString(), marker);
  }

  /**
   * Removes the entries of an event, each alone in its row of the first writer's log. A slow event
   * has two.
   */
  public void forgetLogged(String stream, long version) throws Exception {
    removeSeals(session, keyspace);
    for (long position :
        findLogRows(row ->
            row.entries().size() == 1
                && row.entries().get(0).persistenceId().equals(stream)
                && row.entries().get(0).firstSequenceNr() == version)) {
      execute(
          "UPDATE %s.commit_log USING TIMESTAMP 2 SET batch_entries = ? WHERE writer_id = ? AND"
              + " bucket = 0 AND position = ?",
          ByteBuffer.allocate(Integer.BYTES), writer(1), position);
    }
  }

  /** Makes all claims from the writers that have ended full ones, as after crashes. */
  public static void removeSeals(CqlSession session, String keyspace) {
    for (Row seal :
        session.execute(
            "SELECT writer_id FROM %s.commit_log WHERE position = -10001 ALLOW FILTERING"
                .formatted(keyspace))) {
      session.execute(
          "DELETE FROM %s.commit_log WHERE writer_id = ? AND bucket = -1 AND position = -10001"
              .formatted(keyspace),
          seal.getUuid(0));
    }
  }

  /** Leaves a log's first row, and the list of writers as it was while the writer ran. */
  String loseLogEnd(long number) {
    UUID writer = writer(number);
    execute("UPDATE %s.writers SET log_end = null WHERE bucket = 0 AND number = ?", number);
    execute(
        "DELETE FROM %s.commit_log WHERE writer_id = ? AND bucket = 0 AND position > 1", writer);
    return writer.toString();
  }

  /** The positions of all such rows, once there is one. */
  private List<Long> findLogRows(Predicate<LogRow> wanted) throws Exception {
    List<Long> found = new ArrayList<>();
    long next = LogRow.FIRST_POSITION;
    List<LogRow> page;
    do {
      page = Application.get(reader.readLog(writer(1), next));
      page.stream().filter(wanted).forEach(row -> found.add(row.position()));
      next += page.size();
    } while (!page.isEmpty() || found.isEmpty());
    return found;
  }

  private UUID writer(long number) {
    return requireNonNull(
        execute("SELECT writer_id FROM %s.writers WHERE bucket = 0 AND number = ?", number)
            .get(0)
            .getUuid(0));
  }

  private void changeSnapshots() {
    addSnapshot("diary-0", 99);
    plant(FindingKind.SNAPSHOT_BEYOND_STREAM, "diary-0", 99, 99, "the stream ends at 16");

    loseChunk("diary-2");
    plant(FindingKind.MISSING_CHUNKS, "diary-2", 15, 15, "1 of 4 parts");

    changeSnapshot("diary-0", 15);
    plant(FindingKind.CHANGED_SNAPSHOT, "diary-0", 15);

    execute(
        "UPDATE %s.durable_states SET deleted = false WHERE persistence_id = 'state' IF EXISTS");
    plant(FindingKind.CHANGED_STATE, "state", 3);

    String decided = stream(FindingKind.IGNORED_SNAPSHOT);
    execute(
        "UPDATE %s.stream_snapshots SET version = 5 WHERE stream_id = ? AND first_version = 1 AND name = 'total' AND schema_version = 1",
        decided);
    plant(FindingKind.IGNORED_SNAPSHOT, decided, 0, 0, "total");

    Instant saved = Instant.parse("2020-01-01T00:00:00Z");
    plant(FindingKind.ORPHANED_CHUNKS, orphanChunk(saved).toString(), 0, 0, "saved at " + saved);
    orphanChunk(Instant.now()); // may belong to a snapshot that is being saved
  }

  public void addSnapshot(String actor, long sequenceNr) {
    execute(
        "INSERT INTO %s.snapshots (persistence_id, seq_nr, snapshot_id, timestamp, chunks, ser_id,"
            + " payload) VALUES (?, ?, now(), 0, 0, 1, 0x00)",
        actor, sequenceNr);
  }

  /** Changes the state in a snapshot without chunks. */
  public void changeSnapshot(String actor, long sequenceNr) {
    String where = " WHERE persistence_id = ? AND seq_nr = ?";
    execute(
        "UPDATE %s.snapshots USING TIMESTAMP 1 SET payload = 0x7a" + where + " AND snapshot_id = ?",
        actor,
        sequenceNr,
        requireNonNull(
            execute("SELECT snapshot_id FROM %s.snapshots" + where, actor, sequenceNr)
                .get(0)
                .getUuid(0)));
  }

  /** Deletes the second chunk of an actor's latest snapshot. */
  public void loseChunk(String actor) {
    UUID snapshot =
        requireNonNull(
            execute("SELECT snapshot_id FROM %s.snapshots WHERE persistence_id = ?", actor)
                .get(0)
                .getUuid(0));
    execute("DELETE FROM %s.snapshot_chunks WHERE snapshot_id = ? AND chunk_nr = 1", snapshot);
  }

  /** Adds a chunk without a snapshot, and returns the snapshot's id. */
  public UUID orphanChunk(Instant savedAt) {
    UUID snapshot = Uuids.startOf(savedAt.toEpochMilli());
    execute(
        "INSERT INTO %s.snapshot_chunks (snapshot_id, chunk_nr, payload) VALUES (?, 0, 0x00) USING"
            + " TIMESTAMP 1",
        snapshot);
    return snapshot;
  }

  private void changeWriters() {
    execute(
        "UPDATE %s.subscription_instances SET feed_offset = '2:1.999999' WHERE name = 'all' AND"
            + " instance = 0");
    plant(FindingKind.OFFSET_BEYOND_LOG, "all", 0, 0, "instance 0 at 2:1.999999");

    addSilentWriter();
    UUID deleted = writer(2);
    loseSecondWriter();
    plant(FindingKind.MISSING_WRITER, "writers", 2);
    plant(FindingKind.UNLISTED_WRITER, deleted.toString(), 0);
  }

  public void addSilentWriter() {
    UUID silent = Uuids.timeBased();
    long number = 1L + execute("SELECT number FROM %s.writers WHERE bucket = 0").size();
    Instant started = Instant.parse("2020-01-01T00:00:00Z");
    execute(
        "INSERT INTO %s.writers (bucket, number, writer_id, address, started_at) VALUES (0, ?, ?,"
            + " 'gone', ?)",
        number, silent, started);
    plant(
        FindingKind.SILENT_WRITER,
        silent.toString(),
        0,
        0,
        "number %s, last heard of at %s".formatted(number, started));
  }

  public void loseSecondWriter() {
    execute("DELETE FROM %s.writers WHERE bucket = 0 AND number = 2");
  }
}
