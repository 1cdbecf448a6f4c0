// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.events.EventHeader;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogReads;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.StoredBatch;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a stream's {@linkplain EventCopiesTable copies of events} before its first deletion,
 * because readers of copies do not check for deletions. Every node does this, whatever its settings
 * and the schema version were at its start: other nodes may make copies. Thread-safe.
 *
 * <p>Copies are stored by writer and log position (their place), so they must be found:
 *
 * <ol>
 *   <li>Each event's header names the place. No payloads are read.
 *   <li>If a header is lost, the writer log is searched near the place of a neighbouring batch.
 *   <li>If that fails, too, all copies are scanned.
 * </ol>
 */
public final class CopyRemoval {
  private static final Logger LOG = LoggerFactory.getLogger(CopyRemoval.class);

  /** The most rows of a log that are searched for one batch. */
  private static final int MAX_LOG_ROWS = 100_000;

  private final Requests requests;
  private final Statements statements;
  private final Partitions partitions;
  private final EventCopiesTable copies;
  private final LargestLately largestRow = new LargestLately();

  public CopyRemoval(
      Requests requests, Statements statements, Partitions partitions, EventCopiesTable copies) {
    this.requests = requests;
    this.statements = statements;
    this.partitions = partitions;
    this.copies = copies;
  }

  public CompletionStage<Void> remove(String persistenceId, long highestSequenceNr, LogReads logs) {
    long lastCopied = Math.min(highestSequenceNr, CopyFormat.MAX_SEQUENCE_NR);
    Removal removal = new Removal(persistenceId, lastCopied, new LogSearch(logs));
    return removal.removeByHeaders(0).thenCompose(done -> removal.removeRemaining());
  }

  private final class Removal {
    private final String persistenceId;
    private final long lastCopied; // Later events have no copies.
    private final LogSearch logs;

    /** The sequence numbers whose copy has a known place, or that are known to have none. */
    private final BitSet known = new BitSet();

    /** Where a search of the log can begin, by the first sequence numbers of the batches. */
    private final NavigableMap<Long, CopyPlace> places = new TreeMap<>();

    Removal(String persistenceId, long lastCopied, LogSearch logs) {
      this.persistenceId = persistenceId;
      this.lastCopied = lastCopied;
      this.logs = logs;
    }

    CompletionStage<Void> removeByHeaders(long partitionNr) {
      if (partitionNr > partitions.highestOf(lastCopied)) {
        return completedFuture(null);
      }
      var withoutPayloads = statements.get(EventsTable.SELECT_OUTLINES);
      BoundStatement select = withoutPayloads.bind(persistenceId, partitionNr, 1L, lastCopied);
      return removeAll(largestRow, select, this::recordBatchOf)
          .thenCompose(removed -> removeByHeaders(partitionNr + 1));
    }

    /** Steps 2 and 3, for each event whose header is lost. One scan covers all of them. */
    CompletionStage<Void> removeRemaining() {
      long lost = known.nextClearBit(1);
      if (lost > lastCopied) {
        return completedFuture(null);
      }
      return findInLog(lost)
          .thenCompose(batch -> batch.isEmpty() ? removeByScan(lost) : removeAndGoOn(batch.get()));
    }

    private CompletionStage<Void> removeAndGoOn(LogEntry batch) {
      addKnown(batch);
      List<LogEntry> copied = batch.copy() == null ? List.of() : List.of(batch);
      return copies.remove(copied).thenCompose(removed -> removeRemaining());
    }

    /** Searches the log after the previous known batch or, without one, before the next one. */
    private CompletionStage<Optional<LogEntry>> findInLog(long lost) {
      if (places.isEmpty()) {
        return completedFuture(Optional.empty());
      }
      Map.Entry<Long, CopyPlace> before = places.floorEntry(lost);
      CopyPlace near = requireNonNull(before == null ? places.firstEntry() : before).getValue();
      long rowsBack = before == null ? MAX_LOG_ROWS : 0;
      long from = Math.max(LogRow.FIRST_POSITION, near.position() - rowsBack);
      Predicate<LogEntry> hasLostEvent =
          one -> isOfStream(one) && one.firstSequenceNr() <= lost && lost <= one.lastSequenceNr();
      return logs.find(near.writer(), from, from + MAX_LOG_ROWS, hasLostEvent)
          .thenApply(
              found -> found.filter(LogSearch.Found::isAcknowledged).map(LogSearch.Found::entry));
    }

    private CompletionStage<Void> removeByScan(long lost) {
      LOG.warn(
          "Event {} of stream '{}' is missing or changed, so its deletion scans the table 'event_copies'",
          lost,
          persistenceId);
      return removeAll(
          new LargestLately(),
          statements.get(EventCopiesTable.SCAN).bind(Long.MIN_VALUE, Long.MAX_VALUE),
          row -> copies.copies(row).batches().stream().filter(this::isOfStream).toList());
    }

    private boolean isOfStream(LogEntry batch) {
      return batch.persistenceId().equals(persistenceId);
    }

    private CompletionStage<Void> removeAll(
        LargestLately sizes, BoundStatement select, Function<Row, List<LogEntry>> batches) {
      String operation = "find the copies of stream '" + persistenceId + "'";
      return removePages(new TableScan<>(requests, sizes, select, operation, batches));
    }

    private CompletionStage<Void> removePages(TableScan<List<LogEntry>> scan) {
      return scan.next()
          .thenCompose(page -> {
            List<LogEntry> batches = page.stream().flatMap(List::stream).distinct().toList();
            return page.isEmpty()
                ? completedFuture(null)
                : copies.remove(batches).thenCompose(removed -> removePages(scan));
          });
    }

    private void addKnown(LogEntry batch) {
      long last = Math.min(lastCopied, batch.lastSequenceNr());
      long first = Math.max(1, Math.min(last, batch.firstSequenceNr())); // within 1–lastCopied
      known.set((int) first, (int) last + 1);
      if (batch.copy() != null) {
        places.put(batch.firstSequenceNr(), batch.copy());
      }
    }

    /**
     * Adds the row's batch to the known ones if it can. Returns the batch if it may have a copy.
     */
    private List<LogEntry> recordBatchOf(Row row) {
      long sequenceNr = row.getLong("seq_nr");
      ByteBuffer encoded = row.getByteBuffer("header");
      if (encoded == null) {
        // Rows of schema version 1 have this column instead, and no copies.
        if (!row.isNull("batch_first_seq_nr")) {
          known.set((int) sequenceNr);
        }
        return List.of();
      }
      EventHeader header;
      try {
        header = EventHeader.decode(encoded);
      } catch (IllegalStateException changed) {
        return List.of(); // Like a lost header, this is left to removeRemaining.
      }
      LogEntry batch =
          new LogEntry(
              persistenceId,
              header.batchFirstSequenceNr(),
              Math.max(sequenceNr, header.batchLastSequenceNr()),
              /* epoch= */ 0, // A copy's key needs no epoch, types or tags.
              Set.of(),
              Set.of(),
              header.logPosition() == StoredBatch.UNLOGGED
                  ? null
                  : new CopyPlace(header.writer(), header.logPosition()));
      addKnown(batch);
      return batch.copy() == null ? List.of() : List.of(batch);
    }
  }
}
