// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.fetch;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.log.CopyFormat;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.cassandra.log.StoredCopies;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.table.PageSize;
import io.holdfast.internal.feed.common.SharedPages;
import io.holdfast.internal.feed.common.SharedPages.Page;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Fetches events for the feed from their copies. Reading each batch from its own stream costs a
 * request per stream, so writers {@linkplain io.holdfast.internal.writerlog.BatchCopy also store}
 * small batches under a position of their log, called the copy's place. One page holds all copies
 * at one place, from many streams. Thread-safe.
 *
 * <p>The readers of an actor system share these pages, and each decodes only the batches that it
 * wants. Copies are only a cache, so nothing fails here: the caller reads a missing batch from its
 * stream.
 */
public final class CopyReads {
  /** A read of a stream costs about as much as a read of this many copies. */
  private static final int COPIES_PER_STREAM_READ = 20;

  /** Bounds a read whose copies are much larger than the previous ones. */
  private static final int MAX_COPIES = 2_500;

  private record Key(CopyPlace place, Lanes lanes) {}

  private final CassandraStorage storage;
  private final Clocks clocks;
  private final Measurements measurements;
  private final IntSupplier readers;
  private final Supplier<Lanes> lanesOfReaders;
  private final SharedPages<Key, StoredCopies> pages;

  /** The average size of the copies that were read last. */
  private volatile long copyBytes = StoredCopies.MAX_COPY_BYTES;

  /**
   * @param readers the number of readers that the actor system has at the moment
   * @param maxBytes the most memory for copies that are kept for other readers
   */
  public CopyReads(
      CassandraStorage storage,
      Clocks clocks,
      Measurements measurements,
      IntSupplier readers,
      Supplier<Lanes> lanesOfReaders,
      long maxBytes) {
    this.storage = storage;
    this.clocks = clocks;
    this.measurements = measurements;
    this.readers = readers;
    this.lanesOfReaders = lanesOfReaders;
    this.pages = new SharedPages<>(clocks, maxBytes, StoredCopies::bytes);
  }

  /** The most copies for one {@link #read}: they fit a page, and 1/16 of the memory for reads. */
  public long copiesAtOnce() {
    return Math.min(MAX_COPIES, Math.min(PageSize.BYTES, storage.maxReadBytes() / 16) / copyBytes);
  }

  /** The memory to reserve for this many fetched and decoded copies; at most 1/4 of the budget. */
  public Need need(long copies, int decoded) {
    long bytes = Math.max(copies * copyBytes, PageSize.held(decoded, decoded * copyBytes));
    return Need.of(Math.min(storage.maxReadBytes() / 4, bytes));
  }

  /**
   * The number of copies that fetching a log row's batches would bring in, wanted or not. It is 0
   * if reading the streams is cheaper, because few batches are wanted and few readers could share
   * the rest.
   */
  public int copiesOf(WantedRow row) {
    long wantedBatches = row.entries().size();
    long savedStreamReads = wantedBatches * Math.max(1, readers.getAsInt());
    return storage.readsCopies() && savedStreamReads * COPIES_PER_STREAM_READ >= row.copies()
        ? row.copies()
        : 0;
  }

  /**
   * The batches that were found.
   *
   * @param batches for each wanted batch, in order, its events; null if none
   * @param events the number of all events
   * @param bytes the size of their copies
   */
  public record Copied(List<@Nullable List<EventRow>> batches, long events, long bytes) {}

  /** Fetches the batches for which {@link #copiesOf} has found copies to be cheaper. */
  public CompletionStage<Copied> read(List<WantedBatch> batches, Lanes lanes, Moment readerBegan) {
    if (readers.getAsInt() <= 1) {
      // Keep only this reader's last pages: a future reader uses none from before its start.
      pages.trimTo(PageSize.BYTES);
    }
    Lookup lookup =
        new Lookup(
            batches, lanes.with(lanesOfReaders.get())); // All readers' lanes, to share pages.
    return lookup
        .findInPagesSince(readerBegan) // Cached pages first, then fresh ones for the rest.
        .thenCompose(first -> lookup.findInPagesSince(lookup.began))
        .thenApply(second -> lookup.end());
  }

  public void clear() {
    pages.clear();
  }

  /** One reader's search for some batches. */
  private final class Lookup {
    private final Lanes lanes;
    final Moment began = clocks.now();

    // By batch: its entry while a read may still find its copy, and its events once they are found.
    private final List<@Nullable LogEntry> missing = new ArrayList<>();
    private final List<@Nullable List<EventRow>> found;

    private int wanted;
    private int used;
    private long events;
    private long bytes;

    Lookup(List<WantedBatch> batches, Lanes lanes) {
      this.lanes = lanes;
      for (WantedBatch batch : batches) {
        boolean isCopyCheaper = batch.copies() > 0; // As copiesOf has judged its row.
        missing.add(isCopyCheaper ? batch.selected().entry() : null);
        wanted += isCopyCheaper ? 1 : 0;
      }
      found = new ArrayList<>(Collections.nCopies(batches.size(), null));
    }

    /**
     * Takes the missing batches from pages whose read began after {@code since}. The copies of one
     * place are stored at different times, so a page from before this lookup may lack some. Only
     * these batches stay missing, and a second call looks for them in fresh pages.
     */
    CompletionStage<Void> findInPagesSince(Moment since) {
      Set<Key> places = new LinkedHashSet<>();
      for (LogEntry batch : missing) {
        if (batch != null) {
          places.add(keyOf(batch));
        }
      }
      if (places.isEmpty()) {
        return completedFuture(null);
      }
      // Takes the pages that any reader has requested, and reads the other places together.
      Map<Key, Page<StoredCopies>> neededPages =
          pages.shareAll(places, since, unread -> readPlaces(unread, lanes));
      return Stages.all(neededPages.values(), page -> page.content())
          .thenRun(() -> take(neededPages));
    }

    private Key keyOf(LogEntry batch) {
      return new Key(requireNonNull(batch.copy(), "place"), lanes);
    }

    private void take(Map<Key, Page<StoredCopies>> arrived) {
      for (int i = 0; i < missing.size(); i++) {
        LogEntry batch = missing.get(i);
        if (batch == null) {
          continue;
        }
        Page<StoredCopies> page = requireNonNull(arrived.get(keyOf(batch)));
        ByteBuffer copy = page.content().toCompletableFuture().join().find(batch);
        boolean needsFreshPage = copy == null && !page.beganAfter(began);
        missing.set(i, needsFreshPage ? batch : null);
        if (copy != null) {
          decode(i, batch, copy);
        }
      }
    }

    private void decode(int index, LogEntry batch, ByteBuffer copy) {
      List<EventRow> rows = CopyFormat.decode(copy, batch); // Null if removed or damaged.
      if (rows != null) {
        found.set(index, rows);
        used++;
        events += rows.size();
        bytes += copy.remaining();
      }
    }

    Copied end() {
      measurements.add(Quantity.COPIES_USED, used);
      measurements.add(Quantity.COPIES_MISSED, wanted - used);
      return new Copied(found, events, bytes);
    }
  }

  private CompletionStage<Map<Key, StoredCopies>> readPlaces(List<Key> keys, Lanes lanes) {
    return storage
        .with(tables -> tables.copies().read(keys.stream().map(Key::place).toList(), lanes))
        .exceptionally(failure -> Map.of())
        .thenApply(byPlace -> {
          recordSizes(byPlace);
          Function<Key, StoredCopies> pageOf =
              key -> byPlace.getOrDefault(key.place(), StoredCopies.none(key.place()));
          return keys.stream().collect(Collectors.toMap(key -> key, pageOf));
        });
  }

  private void recordSizes(Map<CopyPlace, StoredCopies> read) {
    long copies = read.values().stream().mapToLong(StoredCopies::size).sum();
    if (copies > 0) {
      copyBytes = read.values().stream().mapToLong(StoredCopies::bytes).sum() / copies;
      measurements.add(Quantity.COPIES_READ, copies);
    }
  }
}
