// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.table.PageSize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the events for one page of the feed, by reading ranges of several streams in parallel.
 * Call {@link #read} once. Thread-safe.
 *
 * <p>The caller has reserved a fixed amount of memory, called the room here. Each request borrows a
 * share of it, and returns what its rows do not need. Each response starts further requests, the
 * earliest range first, until the memory is used up or a page is full. So a read of A 1–3, B 1–900
 * and C 7–8 may return only A 1–3 and B 1–200. The caller asks for the rest later.
 */
public final class EventRanges {
  private static final int MAX_PAGE_ROWS = 1_000;

  /** Sequence numbers of one stream, both inclusive, up to at most its highest one. */
  public record StreamRange(String persistenceId, long from, long to) {}

  /**
   * The rows that were read of one range, from its beginning.
   *
   * @param rows in order, without deleted events, which may still be stored for a while
   * @param readTo the sequence number up to which the range was read; below the range if nothing
   *     was read
   * @param deletedTo the events of the stream up to here are deleted
   */
  public record Part(List<EventRow> rows, long readTo, long deletedTo) {}

  /**
   * The result.
   *
   * @param parts of the first ranges, in their order
   * @param largestRow the largest row that was met, also if it did not fit
   */
  public record Found(List<Part> parts, long heldBytes, int largestRow) {
    public static final Found NOTHING = new Found(List.of(), 0, 0);
  }

  /** A range that is begun, with its index among the ranges and its rows so far. */
  private record Reading(
      int index, EventPages pages, List<EventRow> rows, CompletableFuture<Long> deletedTo) {
    Part part() {
      // Pages may meet a deletion, too.
      long gone = Math.max(deletedTo.getNow(0L), pages.foundDeletedTo());
      return new Part(
          rows.stream().filter(row -> row.sequenceNr() > gone).toList(),
          Math.max(gone, pages.readTo()),
          gone);
    }
  }

  private final EventsTable table;
  private final List<StreamRange> ranges;
  private final Function<String, CompletionStage<Long>> readDeletedTo;
  private final int parallelism;
  private final CompletableFuture<Found> result = new CompletableFuture<>();

  @GuardedBy("this")
  private final List<Reading> begun = new ArrayList<>();

  /** The ranges that are begun, and wait for their next request. */
  @GuardedBy("this")
  private final Queue<Reading> due = new PriorityQueue<>(Comparator.comparingInt(Reading::index));

  @GuardedBy("this")
  private long freeRoom;

  @GuardedBy("this")
  private long arrivedBytes;

  @GuardedBy("this")
  private int inFlight;

  @GuardedBy("this")
  private @Nullable Throwable failure;

  public EventRanges(
      EventsTable table,
      List<StreamRange> ranges,
      Function<String, CompletionStage<Long>> readDeletedTo,
      int parallelism,
      long room) {
    this.table = table;
    this.ranges = ranges;
    this.readDeletedTo = readDeletedTo;
    this.parallelism = Math.min(parallelism, ranges.size());
    this.freeRoom = room;
  }

  /**
   * The rows that may be in flight together.
   *
   * @param one the size of a page of one range
   */
  public static PageSize size(List<StreamRange> ranges, int parallelism, PageSize one) {
    LongSummaryStatistics rows =
        ranges.stream().mapToLong(range -> range.to() - range.from() + 1).summaryStatistics();
    // Twice the rows in flight, because those that have arrived need room, too.
    return new PageSize(
        Math.min(rows.getSum(), 2L * parallelism * Math.min(MAX_PAGE_ROWS, rows.getMax())),
        one.rowBytes(),
        one.largestBytes());
  }

  /** Fails with a {@link io.holdfast.internal.errors.StorageException}. */
  public CompletionStage<Found> read() {
    sendOrFinish();
    return result;
  }

  private void sendOrFinish() {
    Found found;
    Throwable failed;
    synchronized (this) {
      try {
        while (failure == null
            && inFlight < parallelism
            && arrivedBytes < PageSize.BYTES
            && sendNext()) {
          // Continues as long as there is room.
        }
      } catch (RuntimeException e) {
        failure = e;
      }
      if (inFlight > 0) {
        return;
      }
      failed = failure;
      found =
          new Found(
              begun.stream().map(Reading::part).toList(),
              PageSize.held(begun.stream().mapToLong(one -> one.rows().size()).sum(), arrivedBytes),
              begun.stream().mapToInt(one -> one.pages().largestRow()).max().orElse(0));
    }
    Stages.complete(result, found, failed);
  }

  /** Returns whether there was a range, and room for it. */
  @GuardedBy("this")
  private boolean sendNext() {
    if (due.isEmpty() && begun.size() < ranges.size()) {
      begin(ranges.get(begun.size()));
    }
    Reading next = due.peek();
    if (next == null) {
      return false;
    }
    PageSize size = next.pages().size();
    long pageRoom = size.rows() * size.rowBytes();
    // Beside other requests, a range waits for room for a full page. Alone, it needs one row.
    // The first row ignores the estimate, which other readers may have raised above our room.
    long oneRowRoom =
        arrivedBytes == 0 ? PageSize.held(1, next.pages().largestRow()) : size.rowBytes();
    if (freeRoom < (inFlight > 0 ? pageRoom : oneRowRoom)) {
      return false;
    }
    long evenShare = freeRoom / parallelism;
    send(due.remove(), Math.min(freeRoom, Math.max(pageRoom, evenShare)));
    return true;
  }

  @GuardedBy("this")
  private void begin(StreamRange range) {
    String id = range.persistenceId();
    long limit = Long.MAX_VALUE;
    EventPages.Range rows =
        new EventPages.Range(range.from(), range.to(), limit, MAX_PAGE_ROWS, /* reverse= */ false);
    EventPages pages = table.read(id, rows, () -> readDeletedTo.apply(id));
    Reading reading =
        new Reading(begun.size(), pages, new ArrayList<>(), new CompletableFuture<>());
    begun.add(reading);
    due.add(reading);
  }

  @GuardedBy("this")
  private void send(Reading reading, long room) {
    String id = ranges.get(reading.index()).persistenceId();
    CompletableFuture<Long> deletedTo = reading.deletedTo(); // Read once, beside the first page.
    CompletionStage<?> deletion =
        deletedTo.isDone() ? deletedTo : readDeletedTo.apply(id).thenAccept(deletedTo::complete);
    CompletionStage<EventPages.Page> read =
        reading.pages().read(room).thenCombine(deletion, (page, known) -> page);
    freeRoom -= room;
    inFlight++;
    read.whenComplete((page, failed) -> {
      arrived(reading, room, page, failed);
      sendOrFinish();
    });
  }

  private synchronized void arrived(
      Reading reading, long room, EventPages.Page page, @Nullable Throwable failed) {
    inFlight--;
    if (failed != null) {
      failure = failed;
      return;
    }
    freeRoom += room - page.heldBytes();
    arrivedBytes += page.bytes();
    reading.rows().addAll(page.rows());
    if (reading.pages().hasNext()) {
      due.add(reading);
    }
  }
}
