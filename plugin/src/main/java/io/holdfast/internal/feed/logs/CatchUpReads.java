// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.feed.common.SharedPages;
import io.holdfast.internal.writerlog.LogRow;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets readers that are behind the {@link LogCache} share their reads. If one reads rows 100–149 of
 * a log, another that asks for row 120 soon after gets 120–149 without a request. Thread-safe.
 */
final class CatchUpReads {
  /** The approximate memory that a row or an entry takes, without its strings. */
  private static final int OBJECT_BYTES = 250;

  private record Key(UUID writer, long position) {}

  private final Clocks clocks;

  /** For each position, the rest of its page. These overlap, so each weighs only its first row. */
  private final SharedPages<Key, List<LogRow>> pages;

  CatchUpReads(Clocks clocks, long maxBytes) {
    this.clocks = clocks;
    this.pages = new SharedPages<>(clocks, maxBytes, CatchUpReads::bytesOfFirstRow);
  }

  private static long bytesOfFirstRow(List<LogRow> rows) {
    if (rows.isEmpty()) {
      return OBJECT_BYTES;
    }
    LogRow row = rows.get(0);
    return Stream.concat(row.entries().stream(), row.adopted().stream())
            .mapToLong(entry -> OBJECT_BYTES + entry.sizeInBytes())
            .sum()
        + OBJECT_BYTES;
  }

  /**
   * The rows of a log from a position on. Joins a read that began after {@code readerBegan}; an
   * earlier one may show rows deleted since. If the joined read fails or is empty, makes its own.
   */
  CompletionStage<List<LogRow>> read(
      UUID writer, long from, Moment readerBegan, Supplier<CompletionStage<List<LogRow>>> ownRead) {
    AtomicBoolean isOwn = new AtomicBoolean();
    Supplier<CompletionStage<List<LogRow>>> readIfNoneToJoin =
        () -> {
          isOwn.set(true);
          Moment began = clocks.now();
          return ownRead.get().thenApply(rows -> shareSuffixes(writer, from, began, rows));
        };
    return pages
        .share(new Key(writer, from), readerBegan, readIfNoneToJoin)
        .exceptionallyCompose(
            failure -> isOwn.get() ? failedFuture(failure) : completedFuture(List.<LogRow>of()))
        .thenCompose(
            rows -> rows.isEmpty() && !isOwn.get() ? ownRead.get() : completedFuture(rows));
  }

  /** Lets readers join in the middle of a page. */
  private List<LogRow> shareSuffixes(UUID writer, long from, Moment began, List<LogRow> rows) {
    for (int i = 1; i < rows.size(); i++) {
      pages.add(new Key(writer, from + i), began, completedFuture(rows.subList(i, rows.size())));
    }
    return rows;
  }

  void clear() {
    pages.clear();
  }
}
