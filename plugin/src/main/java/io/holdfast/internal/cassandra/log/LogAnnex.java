// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import java.util.UUID;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.Stages;
import java.util.ArrayList;
import java.util.List;
import com.datastax.oss.driver.api.core.cql.Row;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import io.holdfast.internal.StableHash;
import io.holdfast.internal.writerlog.BatchNote;
import java.util.HexFormat;
import java.util.concurrent.CompletionStage;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.cassandra.table.TableDefinition;
/**
 * Data about a writer log, in partitions of {@code commit_log} that no position of the log maps to.
 * So earlier builds and retention never meet it. A row has only cells of {@code lane_entries}, and
 * a cell's key determines its value. Thread-safe.
 */
public final class LogAnnex {
  private static final long NOTES_BUCKET = Long.MIN_VALUE;
  private static final int NOTE_BYTES = 1 + 4 * Long.BYTES;

/** A kind is stored as its index here. */
private static final List<BatchNote.Kind> KINDS = List.of(BatchNote.Kind.ARRIVED, BatchNote.Kind.ADOPTING, BatchNote.Kind.ADOPTED);

  /** The statements, which must be added to the table's definition before that is used. */
  record Cql(TableStatement add, TableStatement select) {
    private static final String RANGE = " FROM %s.commit_log WHERE writer_id = ? AND bucket = ? AND position >= ? AND position < ?";

    static Cql of(TableDefinition table) {
      return new Cql(
          table.statement("UPDATE %s.commit_log USING TIMESTAMP 1 SET lane_entries = lane_entries + ?"
          + " WHERE writer_id = ? AND bucket = ? AND position = ?"),
          table.statement("SELECT position, lane_entries" + RANGE));
    }
  }

  private record Key(UUID writer, long bucket, long position) {}

  private final Requests requests;
  private final Statements statements;
  private final Cql cql;

  LogAnnex(Requests requests, Statements statements, Cql cql) { this.requests = requests; this.statements = statements; this.cql = cql; }

  private CompletionStage<Void> add(Key row, Map<Long, ByteBuffer> cells) {
    var update = statements.get(cql.add()).bind(cells, row.writer(), row.bucket(), row.position());
    return requests.send(update, "write beside the log of writer %s", row.writer()).thenApply(stored -> null);
  }

  public CompletionStage<Void> insertNotes(List<BatchNote> notes) {
    Map<Key, Map<Long, ByteBuffer>> rows = new HashMap<>();
    for (BatchNote note : notes) {
      byte[] bytes = new byte[NOTE_BYTES];
ByteBuffer value = ByteBuffer.wrap(bytes).put((byte) KINDS.indexOf(note.kind())).putLong(note.batch());
      value.putLong(note.log().getMostSignificantBits()).putLong(note.log().getLeastSignificantBits());
      value.putLong(note.position()).flip();
      rows.computeIfAbsent(new Key(note.writer(), NOTES_BUCKET, note.logPosition()), first -> new HashMap<>())
          .put(StableHash.of(HexFormat.of().formatHex(bytes)), value);
    }
    return Stages.tryEach(rows.entrySet(), row -> add(row.getKey(), row.getValue()));
  }

  /** The notes on a writer's batches with log positions from {@code from} to below {@code to}. */
  public CompletionStage<List<BatchNote>> readNotes(UUID writer, long from, long to) {
    var select = statements.get(cql.select()).bind(writer, NOTES_BUCKET, from, to);
    return requests.readAll(select, () -> "read the notes on the log of writer " + writer)
        .thenApply(rows -> rows.stream().flatMap(row -> notesIn(writer, row).stream()).toList());
  }

  /** Leaves out the notes of later builds. */
  private static List<BatchNote> notesIn(UUID writer, Row row) {
    List<BatchNote> notes = new ArrayList<>();
    Cells cells = Cells.of(row, 1, row.size());
    for (int i = 0; i < cells.size(); i++) {
      ByteBuffer value = cells.value(i);
      int kind = value.remaining() < NOTE_BYTES ? -1 : value.get();
      if (kind >= 0 && kind < KINDS.size()) {
        long batch = value.getLong();
        UUID log = new UUID(value.getLong(), value.getLong());
        notes.add(new BatchNote(writer, row.getLong(0), batch, KINDS.get(kind), log, value.getLong()));
      }
    }
    return notes;
  }
}
