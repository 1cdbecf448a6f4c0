// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Collections.max;
import static java.util.Collections.min;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.session.Request;
import io.holdfast.internal.cassandra.events.RangeCursor.Gap;
import io.holdfast.internal.cassandra.memory.PageCursor;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.PageSize;
import io.holdfast.internal.criteria.QueryItem;
import io.holdfast.internal.memory.SizeBound;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of one stream's rows from the table {@code events}, page by page and across
 * partitions. It never skips an event: if a sequence number has no row and no deletion explains
 * that, the read fails. Rows that arrive but exceed the page's reserved memory are dropped, and
 * read again for the next page. Not thread-safe.
 *
 * <p>With a query for types or tags, it reads only the candidates that the {@link TagIndex} cannot
 * rule out. These are read in segments, each with its own cursor. Dense candidates such as 7, 8, 10
 * are read as one run, the range 7–10. Sparse ones such as 7, 900, 4000 are listed in an {@code IN}
 * clause.
 */
public final class EventPages implements PageCursor<EventRow> {
  /**
   * The rows to read. The range must end at or below the stream's highest sequence number, because
   * every partition up to its end is read.
   *
   * @param from the lowest sequence number, inclusive, from 1
   * @param to the highest sequence number, inclusive
   * @param limit the most rows that will be used, from 1; no page is requested after them
   * @param maxPageRows the most rows in a page, from 1
   * @param filter selects the rows that will be used. The others are read, but not held
   * @param query each row that the filter selects matches one of its items; {@code null} for none
   * @param sizes an upper bound for the bytes of a row, with which a page reserves less memory
   */
  public record Range(
      long from,
      long to,
      long limit,
      int maxPageRows,
      boolean reverse,
      Predicate<EventRow> filter,
      @Nullable List<QueryItem> query,
      SizeBound sizes) {
    public Range(long from, long to, long limit, int maxPageRows, boolean reverse) {
      this(from, to, limit, maxPageRows, reverse, row -> true, null, SizeBound.NONE);
    }

    public Range with(SizeBound known) {
      return new Range(from, to, limit, maxPageRows, reverse, filter, query, known);
    }
  }

  /** The rows of one request, in order (perhaps none), and their stored size. */
  public record Page(List<EventRow> rows, long bytes) {
    public long heldBytes() {
      return PageSize.held(rows.size(), bytes);
    }
  }

  /** Shorter ranges are read whole, and are not added to the index. */
  private static final int MIN_INDEXED_ROWS = 100;

  private static final int MAX_LISTED_ROWS = 200;
  private static final int MAX_RUN_ROWS = 5_000;

  private final EventsTable.Reading table;
  private final PreparedStatement select;
  private final PreparedStatement selectListed;
  private final String persistenceId;
  private final Range range;
  private final Supplier<CompletionStage<Long>> readDeletedTo;
  private final @Nullable List<QueryItem> indexQuery;
  private RangeCursor cursor;

  /** The number of rows that may still be delivered. */
  private long remaining;

  private int largestRow;
  private long foundDeletedTo;

  /** The next request; {@code null} at the end. */
  private @Nullable BoundStatement nextRequest;

  EventPages(
      EventsTable.Reading table,
      PreparedStatement select,
      PreparedStatement selectListed,
      String persistenceId,
      Range range,
      Supplier<CompletionStage<Long>> deletedTo) {
    this.table = table;
    this.select = select;
    this.selectListed = selectListed;
    this.persistenceId = persistenceId;
    this.range = range;
    this.readDeletedTo = deletedTo;
    this.cursor = new RangeCursor(range, table.partitions(), /* only= */ null);
    this.remaining = range.limit();
    this.indexQuery = range.to() - range.from() < MIN_INDEXED_ROWS ? null : range.query();
    if (range.from() <= range.to()) {
      nextRequest =
          indexQuery == null ? openPartition() : openSegment(indexQuery, cursor.expected());
    }
  }

  /** Describes the read of a stream in error messages, after "the request to". */
  public static String operation(String persistenceId) {
    return "read events of stream '" + persistenceId + "'";
  }

  @Override
  public boolean hasNext() {
    return nextRequest != null;
  }

  @Override
  public Request<EventRow> next() {
    return new Request<>(
        operation(persistenceId),
        size().need(table.budget().maxBytes()),
        reserved ->
            read(reserved.bytes())
                .thenApply(page -> {
                  reserved.resize(page.heldBytes());
                  return page.rows();
                }));
  }

  public PageSize size() {
    long maxRows = Math.min(range.maxPageRows(), Math.min(cursor.left(), remaining));
    PageSize estimated = table.pageSize(largestRow, maxRows);
    SizeBound sizes = range.sizes();
    return sizes.covers(range.from(), range.to()) && largestRow <= sizes.rowBytes()
        ? estimated.limitedTo(sizes.rowBytes(), maxRows)
        : estimated;
  }

  /** Reads a page that holds at most this many bytes, which the caller has reserved. */
  public CompletionStage<Page> read(long reserved) {
    BoundStatement statement =
        requireNonNull(nextRequest, "following").setPageSize(size().rowsIn(reserved));
    return table
        .requests()
        .readPage(statement, "%s", operation(persistenceId))
        .thenCompose(answer -> take(answer, reserved));
  }

  /** The sequence number up to which everything was read, for a range that is read forwards. */
  long readTo() {
    return hasNext() ? cursor.expected() - 1 : range.to();
  }

  /** The bytes of the largest recent row. The value falls by at most half with each page. */
  int largestRow() {
    return largestRow;
  }

  /**
   * The highest deleted sequence number, if the read has met missing rows; otherwise 0. Events up
   * to it may have been delivered before they were deleted.
   */
  public long foundDeletedTo() {
    return foundDeletedTo;
  }

  /** The rows of one response that fit into the reserved memory. Adding a row moves the cursor. */
  private final class PageRows {
    final long partitionNr = cursor.partitionNr();
    final List<EventRow> selected = new ArrayList<>();
    final List<EventRow> toIndex = new ArrayList<>();
    final List<Gap> gaps = new ArrayList<>();
    long selectedBytes;
    long lastSequenceNr;

    void add(Row row, long sequenceNr, int size) {
      cursor.pass(sequenceNr).ifPresent(gaps::add); // the numbers missing before this row
      lastSequenceNr = sequenceNr;
      EventRow event = EventRows.read(persistenceId, row).orElse(null); // null: a filler
      if (event != null && indexQuery != null) {
        toIndex.add(event);
      }
      if (event != null && range.filter().test(event)) {
        selected.add(event);
        selectedBytes += size;
      }
    }

    CompletionStage<Page> checkedPage() {
      CompletionStage<Void> checked = gaps.isEmpty() ? completedFuture(null) : explain(gaps);
      if (lastSequenceNr > 0 && !range.reverse()) {
        checked = checked.thenCompose(done -> failIfAlsoInNextPartition());
      }
      if (!toIndex.isEmpty()) { // After the checks: a row that is stored twice may be wrong.
        checked = checked.thenRun(() -> table.index().add(persistenceId, toIndex));
      }
      return checked.thenApply(done -> new Page(selected, selectedBytes));
    }

    private CompletionStage<Void> failIfAlsoInNextPartition() {
      return table.duplicates().check(persistenceId, partitionNr, range.from(), lastSequenceNr);
    }
  }

  /** Takes the rows that fit, and chooses the next request. */
  private CompletionStage<Page> take(AsyncResultSet answer, long reserved) {
    PageRows taken = new PageRows();
    int largest = 0;
    boolean isCut = false; // whether a row did not fit
    for (Row row : answer.currentPage()) {
      long sequenceNr = EventRows.sequenceNr(row);
      if (cursor.hasPassed(sequenceNr)) {
        return table.duplicates().fail(persistenceId, sequenceNr);
      }
      int size = Columns.sizeOf(row);
      largest = Math.max(largest, size);
      isCut = !PageSize.fits(taken.selected.size() + 1, taken.selectedBytes + size, reserved);
      if (isCut) {
        break;
      }
      taken.add(row, sequenceNr, size);
    }
    if (largest > 0) {
      largestRow = Math.max(largest, largestRow / 2);
      table.lately().saw(largest); // Other reads of this table estimate their pages by it.
    }
    remaining -= taken.selected.size();
    if (remaining <= 0) {
      nextRequest = null;
    } else {
      nextRequest = isCut ? reopenPartition() : requestAfter(answer, taken.gaps);
    }
    return taken.checkedPage();
  }

  /** Fails if a gap is not explained by a deletion. Events may be deleted while they are read. */
  private CompletionStage<Void> explain(List<Gap> gaps) {
    return readDeletedTo
        .get()
        .thenAccept(to -> {
          for (Gap gap : gaps) {
            if (gap.last() > to) {
              throw Damage.gap(persistenceId, Math.max(gap.first(), to + 1), gap.last());
            }
          }
          foundDeletedTo = Math.max(foundDeletedTo, to);
        });
  }

  /** The cursor is asked, too: Cassandra may announce more pages after the range's last row. */
  private @Nullable BoundStatement requestAfter(AsyncResultSet page, List<Gap> gaps) {
    BoundStatement inSameSegment =
        page.hasMorePages() && !cursor.isAtEnd() ? Requests.following(page) : openPartition();
    return inSameSegment != null ? inSameSegment : openNextSegment(gaps);
  }

  /** Records the rows missing at the end of this segment, and opens the next one, if any. */
  private @Nullable BoundStatement openNextSegment(List<Gap> gaps) {
    cursor.gapAtEnd().ifPresent(gaps::add);
    long start = range.reverse() ? cursor.range().from() - 1 : cursor.range().to() + 1;
    boolean isInRange = range.from() <= start && start <= range.to();
    return indexQuery != null && isInRange ? openSegment(indexQuery, start) : null;
  }

  /**
   * The request for the next segment of candidates; null if there are none. Candidates are listed
   * only if they are so sparse that a full list covers more than one page of a range would.
   */
  private @Nullable BoundStatement openSegment(List<QueryItem> items, long start) {
    int maxListed = Math.min(MAX_LISTED_ROWS, table.requests().inLimits().rows());
    long maxAverageDistance = 2L + range.maxPageRows() / maxListed;
    long end = range.reverse() ? range.from() : range.to();
    var candidates = table.index().candidates(persistenceId, items, start, end).iterator();
    List<Long> segment = new ArrayList<>();
    boolean isRun = true;
    while (candidates.hasNext() && segment.size() < MAX_RUN_ROWS) {
      long next = candidates.nextLong();
      boolean isDenseWithNext =
          segment.isEmpty()
              || Math.abs(next - segment.get(0)) <= maxAverageDistance * segment.size();
      if (!isDenseWithNext && segment.size() >= maxListed) {
        break; // With it, the segment would be too sparse for a run, and too long for a list.
      }
      isRun = isDenseWithNext; // The density is an average over the whole segment.
      segment.add(next);
    }
    if (segment.isEmpty()) {
      return null;
    }
    Range span = // A cursor uses only the ends and the direction.
        new Range(
            min(segment), max(segment), /* limit= */ 1, /* maxPageRows= */ 1, range.reverse());
    cursor = new RangeCursor(span, table.partitions(), isRun ? null : new TreeSet<>(segment));
    return openPartition();
  }

  private @Nullable BoundStatement openPartition() {
    return cursor.nextPartition() ? bind(cursor.range().from(), cursor.range().to()) : null;
  }

  /** Continues in the same partition, at the first row that did not fit into the page. */
  private BoundStatement reopenPartition() {
    return range.reverse()
        ? bind(cursor.range().from(), cursor.expected())
        : bind(cursor.expected(), cursor.range().to());
  }

  private BoundStatement bind(long from, long to) {
    List<Long> listed = cursor.listed();
    return listed == null
        ? select.bind(persistenceId, cursor.partitionNr(), from, to)
        : selectListed.bind(persistenceId, cursor.partitionNr(), listed);
  }
}
