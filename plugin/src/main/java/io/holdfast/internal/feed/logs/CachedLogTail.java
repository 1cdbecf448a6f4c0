// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.writerlog.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The cached last rows of one writer's log. Feed readers that keep up with the log are served from
 * here, without a read. {@link LogCache} guards it with its lock.
 *
 * <p>With rows 40–42, the end is 43. A reader at 41 gets two rows. A reader at 43 gets an empty
 * list and waits, unless {@link #hasMore}. A reader at 39 or 44 must read from storage.
 */
final class CachedLogTail {
  private static final int MAX_ROWS = 1_000;
  private static final int MAX_ENTRIES = 20_000;

  private final List<LogRow> rows = new ArrayList<>();
  private int entries;
  private long end;
  private boolean hasMore;

  /** A row that this node has stored before its predecessor; kept until that one arrives. */
  private @Nullable LogRow ahead;

  /** The read in flight, if any. It began at {@code readFrom}, which was the end at that time. */
  @Nullable CompletableFuture<List<LogRow>> reading;

  long readFrom;

  CachedLogTail(long end) {
    this.end = end;
  }

  /** The position after the last row. */
  long end() {
    return end;
  }

  /** Whether storage had further rows. A reader at the end must then read on, and not wait. */
  boolean hasMore() {
    return hasMore;
  }

  /** Adds a page that was read from a position on. Returns whether to wake the readers. */
  boolean add(long from, LogPage page) {
    boolean isNews = add(page.rows());
    if (from + page.rows().size() == end) {
      hasMore = !page.isLast();
    }
    return isNews || hasMore;
  }

  /** Appends rows, and drops the oldest beyond the limits. Returns whether a row was added. */
  boolean add(List<LogRow> more) {
    long before = end;
    for (LogRow row : more) {
      if (row.position() == end) {
        append(row);
      } else if (row.position() == end + 1) {
        ahead = row;
      }
    }
    if (ahead != null && ahead.position() == end) {
      append(ahead);
    }
    int surplus = 0;
    while (rows.size() - surplus > MAX_ROWS || (entries > MAX_ENTRIES && surplus < rows.size())) {
      entries -= rows.get(surplus++).entries().size();
    }
    rows.subList(0, surplus).clear();
    return end > before;
  }

  private void append(LogRow row) {
    rows.add(row);
    entries += row.entries().size();
    end++;
  }

  /** The rows from a position on; empty if the first of them must be read. */
  Optional<List<LogRow>> from(long position) {
    long begin = end - rows.size();
    return position < begin || position > end || (position == end && hasMore)
        ? Optional.empty()
        : Optional.of(List.copyOf(rows.subList((int) (position - begin), rows.size())));
  }
}
