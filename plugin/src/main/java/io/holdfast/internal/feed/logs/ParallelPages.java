// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.log.CommitLogTable;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Reads several pages of a log at once, while readers move through many small rows. A slowly
 * written log has one event per row, so a rebuild would otherwise wait for a round trip per 100
 * events. Larger pages are not an option: Cassandra cannot limit their bytes, and its guardrails
 * may refuse them.
 *
 * <p>A run is a sequence of full pages of small rows, each beginning where the last one ended. A
 * read that continues a run requests a fifth as many pages as the run has, within limits. So short
 * reads and readers at the end of a log send no additional requests. Thread-safe.
 */
final class ParallelPages {
  /** The request for one page. */
  interface Query {
    CompletionStage<LogPage> read(UUID writer, long from, Lanes lanes);
  }

  private static final int PAGE_ROWS = CommitLogTable.MAX_PAGE_ROWS;

  /** Bounds the memory of the one read that meets much larger rows than its run had. */
  private static final int MAX_PAGES = 4;

  private static final int RUN_PAGES_PER_REQUEST = 5;
  private static final int SMALL_PAGE_BYTES = 64 << 10;
  private static final int MAX_RUNS = 1_000;

  private record Place(UUID writer, long position) {}

  private final Query query;

  /** The number of pages of each run, by the place after it. */
  private final Map<Place, Long> runs = Collections.synchronizedMap(new RecentEntries<>(MAX_RUNS));

  ParallelPages(Query query) {
    this.query = query;
  }

  /**
   * Like {@link LogQueries#read}. The result ends before any further page that is empty or has
   * failed, so that the next read begins there and finds the cause.
   */
  CompletionStage<LogPage> read(UUID writer, long from, Lanes lanes) {
    long run = Objects.requireNonNullElse(runs.remove(new Place(writer, from)), 0L);
    long pages = Math.max(1, Math.min(MAX_PAGES, run / RUN_PAGES_PER_REQUEST));
    CompletionStage<LogPage> joined = query.read(writer, from, lanes);
    for (int i = 1; i < pages; i++) {
      int rowsBefore = i * PAGE_ROWS;
      CompletionStage<LogPage> further = query.read(writer, from + rowsBefore, lanes);
      joined =
          joined.thenCompose(first ->
              first.rows().size() == rowsBefore
                  ? further.handle((next, failure) -> failure == null ? join(first, next) : first)
                  : completedFuture(first));
    }
    return joined.thenApply(page -> {
      if (page.rows().size() == pages * PAGE_ROWS && bytes(page) <= pages * SMALL_PAGE_BYTES) {
        runs.put(new Place(writer, from + page.rows().size()), run + pages);
      }
      return page;
    });
  }

  private static LogPage join(LogPage first, LogPage next) {
    if (next.rows().isEmpty()) {
      return first;
    }
    List<LogRow> rows = new ArrayList<>(first.rows());
    rows.addAll(next.rows());
    return new LogPage(rows, next.isLast(), next.storedTo());
  }

  private static long bytes(LogPage page) {
    long bytes = 0;
    for (LogRow row : page.rows()) {
      for (LogEntry entry : row.entries().isEmpty() ? row.adopted() : row.entries()) {
        bytes += entry.sizeInBytes();
      }
    }
    return bytes;
  }
}
