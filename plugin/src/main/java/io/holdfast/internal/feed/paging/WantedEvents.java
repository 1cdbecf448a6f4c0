// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.paging;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.session.Request;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRanges.Found;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.cassandra.memory.PageCursor;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Reservation;
import io.holdfast.internal.cassandra.table.PageSize;
import io.holdfast.internal.feed.fetch.CopyReads;
import io.holdfast.internal.feed.fetch.EntryReads;
import io.holdfast.internal.feed.fetch.WantedBatch;
import io.holdfast.internal.feed.selection.SelectedEntry;
import io.holdfast.internal.feed.selection.WantedRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/**
 * The queue of batches that one feed reader has selected from the writer logs, and a cursor that
 * fetches their events page by page. {@link FeedPages} adds rows and asks for pages; rows may be
 * added while a page is read.
 *
 * <p>Most events come from copies: writers store small batches a second time, in the order of their
 * log, so that one request fetches many. The other batches are read from their streams. A {@link
 * PagePlan} plans those reads, and restores the feed's order.
 *
 * <p>The sizes of events are unknown before the read. So a page takes as many batches as the {@link
 * Estimate} allows, and reserves memory for them. If they do not fit, the page is truncated, and
 * the remaining batches return to the queue.
 */
public final class WantedEvents implements PageCursor<FeedRow> {
  /**
   * The sizes to expect, from the previous page. A page without events halves them.
   *
   * @param eventBytes the average size of an event
   * @param maxEvents after a truncated page, only twice the events that did fit. Streams are read
   *     in parallel but delivered in order, so everything after a truncation is wasted and read
   *     again
   * @param largestRow the bytes of the largest recent row; falls by at most half with each page
   */
  private record Estimate(long eventBytes, long maxEvents, int largestRow) {
    static final Estimate FIRST = new Estimate(64 << 10, Long.MAX_VALUE, 0);

    Estimate after(List<WantedBatch> batches, PagePlan.Page page, Found found) {
      int delivered = page.events().size();
      long averageBytes = 1 + (delivered == 0 ? eventBytes / 2 : page.bytes() / delivered);
      long fitted = events(batches) - events(page.rest());
      long nextMax = page.rest().isEmpty() ? Math.max(maxEvents, 2 * fitted) : 2 * fitted;
      return new Estimate(averageBytes, nextMax, Math.max(found.largestRow(), largestRow / 2));
    }
  }

  private final CopyReads copyReads;
  private final EntryReads streamReads;
  private final RemovedBatches removed;
  private final FeedFilter filter;
  private final Moment readerBegan;

  @GuardedBy("this")
  private final Deque<WantedBatch> unread = new ArrayDeque<>();

  @GuardedBy("this")
  private long size;

  private volatile Estimate estimate = Estimate.FIRST;
  private volatile LongConsumer onDeleted = events -> {};

  public WantedEvents(
      CopyReads copyReads,
      EntryReads streams,
      RemovedBatches removed,
      FeedFilter filter,
      Moment began) {
    this.removed = removed;
    this.copyReads = copyReads;
    this.streamReads = streams;
    this.filter = filter;
    this.readerBegan = began;
  }

  /** Tells the listener how many deleted events each page has passed. */
  void onDeleted(LongConsumer listener) {
    onDeleted = listener;
  }

  synchronized void add(WantedRow row) {
    // A read fetches all copies of a row, wanted or not. Its wanted batches share that cost.
    double copiesPerBatch = (double) copyReads.copiesOf(row) / row.entries().size();
    for (SelectedEntry selected : row.entries()) {
      unread.add(
          new WantedBatch(row, selected, selected.entry().copy() == null ? 0 : copiesPerBatch));
      size += unread.getLast().size();
    }
  }

  /** The number of queued events or copies, which limits how far the reader runs ahead. */
  synchronized long size() {
    return size;
  }

  @Override
  public synchronized boolean hasNext() {
    return !unread.isEmpty();
  }

  @Override
  public synchronized Request<FeedRow> next() {
    long maxEvents = Math.min(estimate.maxEvents(), PageSize.BYTES / estimate.eventBytes());
    long maxCopies = copyReads.copiesAtOnce();
    List<WantedBatch> batches = new ArrayList<>();
    long events = 0;
    double copies = 0;
    for (WantedBatch batch : unread) {
      events += batch.selected().events();
      if (!batches.isEmpty() && (events > maxEvents || copies + batch.copies() > maxCopies)) {
        break;
      }
      copies += batch.copies();
      batches.add(batch);
    }
    return requestFor(batches, copies);
  }

  /** Describes the read and the memory that it needs. The batches stay queued until it is sent. */
  private Request<FeedRow> requestFor(List<WantedBatch> batches, double copiesToFetch) {
    String operation = EventPages.operation(batches.get(0).selected().entry().persistenceId());
    if (removed.needsCheck(
        batches)) { // First drops the batches of streams that a truncation has emptied.
      return new Request<>(
          operation,
          Need.of(0),
          reservation ->
              removed
                  .check(dequeue(batches))
                  .thenAccept(this::putBack)
                  .thenApply(back -> List.of()));
    }
    if (copiesToFetch > 0) {
      Need need = copyReads.need((long) copiesToFetch, /* decoded= */ batches.size());
      return new Request<>(
          operation, need, reservation -> readCopies(dequeue(batches), reservation));
    }
    PagePlan plan = new PagePlan(batches, /* copies= */ List.of());
    Need need = streamReads.need(plan.ranges(), estimate.largestRow());
    long heldByCopies = 0;
    return new Request<>(
        operation,
        need,
        reservation -> readStreams(dequeue(batches), plan, reservation, heldByCopies));
  }

  /**
   * Reads the copies, and then grows the reservation for the other batches, which may be refused.
   */
  private CompletionStage<List<FeedRow>> readCopies(
      List<WantedBatch> batches, Reservation reservation) {
    Lanes lanes = Lanes.ofSlices(filter.sliceRange().min(), filter.sliceRange().max());
    return copyReads
        .read(batches, lanes, readerBegan)
        .thenCompose(copied -> {
          PagePlan plan = new PagePlan(batches, copied.batches());
          long held = PageSize.held(copied.events(), copied.bytes());
          Need uncopied = streamReads.need(plan.ranges(), estimate.largestRow());
          return reservation.resize(new Need(held + uncopied.least(), held + uncopied.most()))
              ? readStreams(batches, plan, reservation, held)
              : completedFuture(retryFromStreams(batches, reservation));
        });
  }

  /** Reads the batches without copies from their streams, within the remaining reserved memory. */
  private CompletionStage<List<FeedRow>> readStreams(
      List<WantedBatch> batches, PagePlan plan, Reservation reservation, long heldByCopies) {
    return streamReads
        .read(plan.ranges(), reservation.bytes() - heldByCopies, readerBegan)
        .thenApply(found -> {
          PagePlan.Page page = plan.page(found.parts(), filter);
          estimate = estimate.after(batches, page, found);
          if (!reservation.resize(heldByCopies + found.heldBytes())) {
            return retryFromStreams(batches, reservation);
          }
          putBack(page.rest());
          onDeleted.accept(page.deleted());
          return page.events();
        });
  }

  /**
   * Requeues a page that is too large. It will be read from the streams, which works with any size.
   */
  private List<FeedRow> retryFromStreams(List<WantedBatch> batches, Reservation reservation) {
    putBack(batches.stream().map(batch -> batch.inStreamFrom(/* sequenceNr= */ 0)).toList());
    reservation.resize(0);
    return List.of();
  }

  private synchronized List<WantedBatch> dequeue(List<WantedBatch> first) {
    for (int i = 0; i < first.size(); i++) {
      size -= unread.remove().size();
    }
    return first;
  }

  private synchronized void putBack(List<WantedBatch> batches) {
    for (int i = batches.size() - 1; i >= 0; i--) {
      unread.addFirst(batches.get(i));
      size += batches.get(i).size();
    }
  }

  private static long events(List<WantedBatch> batches) {
    return batches.stream().mapToLong(batch -> batch.selected().events()).sum();
  }
}
