// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.events.EventHeader;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.session.Requests;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StoredBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the copies of a stream, which it finds by the headers of the stream's rows. Every node
 * does this, whatever its settings and the schema version were at its start: other nodes may make
 * copies. Like {@code EventOutlines}, it reads parts of settled rows. Thread-safe.
 */
public final class CopyRemoval {
  private static final Logger LOG = LoggerFactory.getLogger(CopyRemoval.class);

  private final Requests requests;
  private final Statements statements;
  private final Partitions partitions;
  private final EventCopiesTable copies;
  private final LargestLately pages = new LargestLately();

  public CopyRemoval(
      Requests requests, Statements statements, Partitions partitions, EventCopiesTable copies) {
    this.requests = requests;
    this.statements = statements;
    this.partitions = partitions;
    this.copies = copies;
  }

  public CompletionStage<Void> remove(String persistenceId, long highestSequenceNr) {
    return new Run(persistenceId, Math.min(highestSequenceNr, CopyFormat.MAX_SEQUENCE_NR)).from(0);
  }

  private final class Run {
    private final String persistenceId;
    private final long to;
    private long intactRows;

    Run(String persistenceId, long to) {
      this.persistenceId = persistenceId;
      this.to = to;
    }

    CompletionStage<Void> from(long partitionNr) {
      if (partitionNr > partitions.highestOf(to)) {
        // A damaged stream must stay deletable: that is one way to mend it.
        if (intactRows < to) {
          LOG.warn(
              "Stream '{}' has missing or changed rows, so their copies cannot be found, and the feed may deliver"
                  + " them after their deletion. Run `holdfast repair`, which removes them",
              persistenceId);
        }
        return completedFuture(null);
      }
      TableScan<Optional<LogEntry>> scan =
          new TableScan<>(
              requests,
              pages,
              statements.get(EventsTable.SELECT_OUTLINES).bind(persistenceId, partitionNr, 1L, to),
              "find the copies of stream '" + persistenceId + "'",
              this::batchOf);
      return removeAll(scan).thenCompose(removed -> from(partitionNr + 1));
    }

    private CompletionStage<Void> removeAll(TableScan<Optional<LogEntry>> scan) {
      return scan.next()
          .thenCompose(
              page -> {
                List<LogEntry> batches =
                    page.stream().flatMap(Optional::stream).distinct().toList();
                return page.isEmpty()
                    ? completedFuture(null)
                    : copies.remove(batches).thenCompose(removed -> removeAll(scan));
              });
    }

    /** The row's batch, as far as the key of its copy needs it; empty if it can have no copy. */
    private Optional<LogEntry> batchOf(Row row) {
      ByteBuffer encoded = row.getByteBuffer("header");
      EventHeader header;
      try {
        header = encoded == null ? null : EventHeader.decode(encoded);
      } catch (IllegalStateException changed) {
        return Optional.empty();
      }
      intactRows++;
      return header == null || header.logPosition() == StoredBatch.UNLOGGED
          ? Optional.empty()
          : Optional.of(
              new LogEntry(
                  persistenceId,
                  header.batchFirstSequenceNr(),
                  header.batchLastSequenceNr(),
                  0,
                  Set.of(),
                  Set.of(),
                  new CopyPlace(header.writer(), header.logPosition())));
    }
  }
}
