// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.table.Columns;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the ids, types and tags of a stream's events without their payloads, from the highest
 * sequence number down. Only for settled events, which no takeover can remove: each replica of some
 * quorum has their whole rows, so it does no harm that a read repairs only the columns that it
 * selects. Thread-safe.
 *
 * <p>This is the fast path of {@code StreamReader.visit}. If a search from 900 down to 1 meets a
 * row at 400 that it cannot use, it returns 400. The caller then reads whole rows from there.
 */
public final class EventOutlines {
  public interface Visitor {
    /** Returns whether to go on. */
    boolean visit(long sequenceNr, String id, String type, Set<String> tags);
  }

  /** The last column, which marks rows of schema version 1, is only repaired, not decoded. */
  public static final String COLUMNS = "seq_nr, event_id, event_type, header, batch_first_seq_nr";

  private static final int SEQUENCE_NR = Columns.indexOf("seq_nr", COLUMNS);
  private static final int EVENT_ID = Columns.indexOf("event_id", COLUMNS);
  private static final int EVENT_TYPE = Columns.indexOf("event_type", COLUMNS);
  private static final int HEADER = Columns.indexOf("header", COLUMNS);

  /** The event that is searched for is often near the end. */
  private static final int FIRST_PAGE_ROWS = 200;

  private static final int PAGE_ROWS = 5_000;
  private static final long FINISHED = 0;

  /** The assumed size of a row, unless larger ones were seen. Few events have that many tags. */
  private static final int ROW_BYTES = 16 << 10;

  private interface HeaderVisitor {
    boolean visit(long sequenceNr, String id, String type, EventHeader header);
  }

  private record Search(String persistenceId, long from, HeaderVisitor visitor) {}

  /**
   * The part of a range that a reader can leave out.
   *
   * @param next the first sequence number after it
   * @param foundDeletedTo events up to here were deleted meanwhile, whatever their age; 0 for none
   */
  public record Skipped(long next, long foundDeletedTo) {}

  private final EventsTable.Reading table;
  private final PreparedStatement select;

  EventOutlines(EventsTable.Reading table, PreparedStatement select) {
    this.table = table;
    this.select = select;
  }

  /**
   * Visits the events from {@code to} down to {@code from}, both inclusive, until the visitor wants
   * no more.
   *
   * @return 0 if the search is finished. Otherwise the sequence number of a row that is missing,
   *     damaged, of schema version 1 or no event store's event. The caller must read whole rows
   *     from there on
   */
  public CompletionStage<Long> visit(String persistenceId, long from, long to, Visitor visitor) {
    Search search =
        new Search(
            persistenceId,
            from,
            (nr, id, type, header) -> visitor.visit(nr, id, type, header.tags()));
    return visitPages(search, to, table.partitions().highestOf(to), FIRST_PAGE_ROWS, ROW_BYTES);
  }

  /**
   * Skips the events at the beginning of a range that are older than a time. It looks at each of
   * them, because a stream's timestamps need not rise. It stops early at rows that it cannot use.
   */
  public CompletionStage<Skipped> skipOlder(
      String persistenceId,
      long from,
      long to,
      long oldestMillis,
      Supplier<CompletionStage<Long>> deletedTo) {
    return new Skipping(persistenceId, to, oldestMillis, deletedTo).from(from, FIRST_PAGE_ROWS);
  }

  /** Goes up in windows of one page. Each window is visited from its end down. */
  private final class Skipping {
    private final String persistenceId;
    private final long to;
    private final long oldestMillis;
    private final Supplier<CompletionStage<Long>> deletedTo;
    private long firstKept = Long.MAX_VALUE;
    private long foundDeletedTo;

    Skipping(
        String persistenceId,
        long to,
        long oldestMillis,
        Supplier<CompletionStage<Long>> deletedTo) {
      this.persistenceId = persistenceId;
      this.to = to;
      this.oldestMillis = oldestMillis;
      this.deletedTo = deletedTo;
    }

    CompletionStage<Skipped> from(long first, int rows) {
      long last = Math.min(to, first + rows - 1);
      Search window = new Search(persistenceId, first, this::note);
      return visitPages(window, last, table.partitions().highestOf(last), rows, ROW_BYTES)
          .thenCompose(unusable ->
              unusable == FINISHED
                  ? after(last)
                  : deletedTo.get().thenCompose(gone -> afterGap(first, last, unusable, gone)));
    }

    private boolean note(long sequenceNr, String id, String type, EventHeader header) {
      if (header.timestampMillis() >= oldestMillis) {
        firstKept = sequenceNr;
      }
      return true;
    }

    private CompletionStage<Skipped> afterGap(long first, long last, long unusable, long gone) {
      if (gone < unusable) { // The reader of whole rows can use the row, or reports the damage.
        return CompletableFuture.completedFuture(new Skipped(first, foundDeletedTo));
      }
      foundDeletedTo = Math.min(gone, to);
      return after(Math.max(last, foundDeletedTo));
    }

    private CompletionStage<Skipped> after(long last) {
      long next = Math.max(foundDeletedTo + 1, Math.min(firstKept, last + 1));
      return firstKept <= last || next > to
          ? CompletableFuture.completedFuture(new Skipped(next, foundDeletedTo))
          : from(next, PAGE_ROWS);
    }
  }

  /** Reads down from {@code next}. After an empty page, it goes on in the partition before. */
  private CompletionStage<Long> visitPages(
      Search search, long next, long partitionNr, int rows, int rowBytes) {
    if (next < search.from()) {
      return CompletableFuture.completedFuture(FINISHED);
    } else if (partitionNr < table.partitions().lowestOf(search.from())) {
      return CompletableFuture.completedFuture(next); // No partition has that row.
    }
    return visitPage(search, next, partitionNr, rows, rowBytes)
        .thenCompose(visited -> {
          boolean wasEmpty = visited.next() == next;
          long nextPartitionNr = wasEmpty ? partitionNr - 1 : partitionNr;
          int nextRowBytes = Math.max(visited.largestRow(), ROW_BYTES);
          return visited.isOver()
              ? CompletableFuture.completedFuture(visited.next())
              : visitPages(search, visited.next(), nextPartitionNr, PAGE_ROWS, nextRowBytes);
        });
  }

  private CompletionStage<Visited> visitPage(
      Search search, long next, long partitionNr, int rows, int rowBytes) {
    String operation = "search events of stream '" + search.persistenceId() + "'";
    return table
        .budget()
        .with(
            Use.byNode(),
            operation,
            new Need(/* least= */ rowBytes, /* most= */ (long) rows * rowBytes),
            room -> {
              var query = select.bind(search.persistenceId(), partitionNr, search.from(), next);
              return table
                  .requests()
                  .readPage(query.setPageSize((int) (room.bytes() / rowBytes)), "%s", operation)
                  .thenApply(page -> visitRows(search, next, page.currentPage()));
            });
  }

  /** The outcome of a page. If the search is over, {@code next} is its result. */
  private record Visited(long next, boolean isOver, int largestRow) {}

  private static Visited visitRows(Search search, long first, Iterable<Row> rows) {
    long next = first;
    int largestBytes = 0;
    for (Row row : rows) {
      ByteBuffer encoded = row.getByteBuffer(HEADER);
      String id = row.getString(EVENT_ID);
      String type = row.getString(EVENT_TYPE);
      if (row.getLong(SEQUENCE_NR) != next || encoded == null || id == null || type == null) {
        return new Visited(next, /* isOver= */ true, largestBytes); // a gap, or an unusable row
      }
      largestBytes = Math.max(largestBytes, encoded.remaining());
      EventHeader header = intactHeader(search.persistenceId(), row, encoded);
      if (header == null) {
        return new Visited(next, /* isOver= */ true, largestBytes);
      }
      if (!search.visitor().visit(next, id, type, header)) {
        return new Visited(FINISHED, /* isOver= */ true, largestBytes);
      }
      next--;
    }
    return new Visited(next, /* isOver= */ false, largestBytes);
  }

  /** The header; null if the row was changed. The reader of whole rows reports that. */
  private static @Nullable EventHeader intactHeader(
      String persistenceId, Row row, ByteBuffer encoded) {
    EventHeader header;
    try {
      header = EventHeader.decode(encoded);
    } catch (IllegalStateException changed) {
      return null;
    }
    EventChecksums written = header.checksums(); // null in rows of earlier builds
    int ofIdsAndType =
        EventChecksums.ofNames(
            Columns.of(persistenceId),
            row.getLong(SEQUENCE_NR),
            row.getBytesUnsafe(EVENT_ID),
            row.getBytesUnsafe(EVENT_TYPE));
    return written == null || written.names() == ofIdsAndType ? header : null;
  }
}
