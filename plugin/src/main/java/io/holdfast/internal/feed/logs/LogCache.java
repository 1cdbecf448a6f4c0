// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.feed.common.FeedSettings;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.writerlog.EarlierWriters;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogStorage;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.WriterList;
import io.holdfast.internal.writerlog.WriterListReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the list of writers and the latest rows of each writer's log, for all feed readers of an
 * actor system. Most readers wait at the ends of the logs, so one read can serve them all.
 * Thread-safe.
 *
 * <p>The cached rows of a log are called its tail here. While there are readers, a tail grows in
 * three ways: when this node writes a row itself, when another writer sends a notification, and
 * when {@link LogPolls} polls. A reader that is behind the tail, or reads a log that has ended,
 * makes its own reads, which others may share for a short time.
 *
 * <p>A reader registers with {@link #listen}. Whenever it is woken, it tries {@link #latest}, which
 * answers from memory, and then {@link #readShared}. Reads fetch only the {@link Lanes} (groups of
 * streams) that the node's readers want.
 *
 * <p>A gap is a missing row that later rows prove to have been stored. It has been deleted or lost,
 * so readers are told instead of waiting for it.
 */
public final class LogCache {
  private static final Logger LOG = LoggerFactory.getLogger(LogCache.class);

  /** The time without a heartbeat after which a writer is probably dead. */
  private static final Duration SILENCE = Duration.ofMinutes(3);

  private final LogStorage storage;
  private final LogQueries queries;
  private final FeedSettings settings;
  private final Clocks clocks;

  private final WriterListReader writers;
  private final CatchUpReads sharedPages;
  private final ParallelPages pages;
  private final Runnable onUnused;
  private final CompletableFuture<Void> firstReader = new CompletableFuture<>();

  @GuardedBy("this")
  private final Map<UUID, CachedLogTail> tails = new HashMap<>();

  /** For each writer that sends notifications, the end of its log according to the last one. */
  private final Map<UUID, Long> notifiedEnds = new ConcurrentHashMap<>();

  /** For each log in which a read has met a gap, the position below which rows must exist. */
  private final Map<UUID, Long> storedToByLog = new ConcurrentHashMap<>();

  private final Listeners listeners;
  private final Map<Runnable, Lanes> wantedLanes = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private boolean polling;

  /**
   * @param sharedBytes the most memory for pages that are kept for other readers
   * @param onUnused is called when the last reader has gone
   */
  public LogCache(
      LogStorage storage,
      LogQueries queries,
      FeedSettings settings,
      Clocks clocks,
      long sharedBytes,
      Runnable onUnused) {
    this.clocks = clocks;
    this.listeners = new Listeners(clocks);
    this.storage = storage;
    this.queries = queries;
    this.writers = new WriterListReader(storage, this::dropLog, this::dropTails, listeners::wake);
    this.settings = settings;
    this.sharedPages = new CatchUpReads(clocks, sharedBytes);
    this.pages = new ParallelPages(queries::read);
    this.onUnused = onUnused;
  }

  /** Completes when the first reader listens. Until then, the node needs no notifications. */
  public CompletionStage<Void> firstReader() {
    return firstReader;
  }

  /** For reads that bypass this cache. */
  public LogStorage storage() {
    return storage;
  }

  /** For reads that bypass this cache. */
  public LogQueries queries() {
    return queries;
  }

  public int readers() {
    return listeners.size();
  }

  /** Calls the listener whenever there may be more to read, until {@link #forget} is called. */
  public void listen(Runnable listener, Lanes lanes) {
    wantedLanes.put(listener, lanes);
    listeners.add(listener);
    boolean begin;
    synchronized (this) {
      begin = !polling;
      polling = true;
    }
    firstReader.complete(null);
    if (begin) {
      new LogPolls(this, settings, clocks).pollLater();
    }
  }

  public void forget(Runnable listener) {
    listeners.remove(listener);
    wantedLanes.remove(listener);
  }

  /** The lanes that any reader wants. Rows that were cached before it came may lack its lanes. */
  public Lanes lanes() {
    return wantedLanes.values().stream().reduce(Lanes.NONE, Lanes::with);
  }

  public CompletionStage<KnownWriters> readWriters() {
    return writers.read().thenApply(done -> writers.known());
  }

  /** The failure of a reader that has begun before the stored list was replaced. */
  public static StorageException listReplaced() {
    return new StorageException(
        "rows of the table 'writers' were deleted, so that the numbers in offsets mean nothing any"
            + " more; read from the beginning, and reset durable subscriptions",
        Effect.NONE);
  }

  /** The writers that are known. It is another object if the stored list has been replaced. */
  public KnownWriters writers() {
    return writers.known();
  }

  /** Stops caching a log that has ended. Readers read its remaining rows themselves. */
  private void dropLog(UUID writer) {
    synchronized (this) {
      tails.remove(writer);
    }
    notifiedEnds.remove(writer);
    storedToByLog.remove(writer);
  }

  private synchronized void dropTails() {
    LOG.warn("Rows of the table 'writers' were deleted. The list is read anew");
    tails.clear();
  }

  /** Fails if no reader of this feed can have reached these positions. */
  public CompletionStage<KnownWriters> check(LogPositions positions) {
    return new PositionChecks(this, storage, queries).requireReachable(positions);
  }

  /** Fails if retention has deleted rows that a reader at these positions still needs. */
  public CompletionStage<Void> requireKept(LogPositions positions) {
    return new PositionChecks(this, storage, queries).requireKept(positions.beforeAwaited());
  }

  /**
   * Finds a writer that a row refers to, reading the list backwards as far as needed. If it is not
   * there, its entry was deleted. It is then registered again at the end of the list.
   */
  public CompletionStage<KnownWriters> find(UUID writer) {
    return readWriters()
        .thenCompose(known -> new EarlierWriters(storage, known).find(writer))
        .thenCompose(known -> {
          if (known.numberOf(writer).isPresent()) {
            return completedFuture(known);
          }
          LOG.warn(
              "Writer {} has logged, but its entry in the table 'writers' is gone; it is made"
                  + " again, with a number of its own",
              writer);
          return new WriterList(storage)
              .register(writer, clocks.wall().instant())
              .thenCompose(number -> readWriters());
        });
  }

  /** The cached rows from a position on: an empty list at the log's end; absent if not cached. */
  public synchronized Optional<List<LogRow>> latest(UUID writer, long from) {
    CachedLogTail tail = tails.get(writer);
    return tail == null ? Optional.empty() : tail.from(from);
  }

  /**
   * Reads the rows of a log from a position on. The list is empty only if there is no row at that
   * position. Fails with an {@link ExpiredOffsetException} if there was one. Reads at the end of
   * the cached tail may share one request, which extends the tail. All others are sent alone.
   *
   * @param isKnownStored whether a row is known to be at that position. A read that is in flight
   *     may have begun before the row was stored
   */
  CompletionStage<List<LogRow>> read(UUID writer, long from, boolean isKnownStored) {
    CompletableFuture<List<LogRow>> newRead;
    synchronized (this) {
      CachedLogTail tail = tails.get(writer);
      boolean isAtGap = from < storedTo(writer); // Only readAlone checks for a deletion.
      if (tail == null || tail.end() != from || isAtGap) {
        return readAlone(writer, from);
      }
      if (tail.reading != null) {
        boolean mayJoin = !isKnownStored && tail.readFrom == from;
        return mayJoin ? tail.reading : readAlone(writer, from);
      }
      newRead = new CompletableFuture<>();
      tail.reading = newRead;
      tail.readFrom = from;
    }
    return extendTail(writer, from, newRead);
  }

  /** Reads a whole row that was stored. Fails if it is deleted or lost. */
  public CompletionStage<LogRow> readRow(UUID writer, long position) {
    return storage
        .readLog(writer, position)
        .thenCompose(rows ->
            rows.isEmpty()
                ? requireNotDeleted(writer, position)
                    .<LogRow>thenCompose(kept -> failedFuture(rowLost(writer, position)))
                : completedFuture(rows.get(0)));
  }

  private CompletionStage<Void> requireNotDeleted(UUID writer, long position) {
    return storage
        .readLogBegin(writer)
        .thenAccept(begin -> PositionChecks.requireKept(writer, position, begin.position()));
  }

  private static DamageException rowLost(UUID writer, long position) {
    return new DamageException(
        null,
        "row %s of the log of writer %s is not in the table 'commit_log' any more; run 'holdfast verify' for the remedy, or begin with FeedOffset.streamsFirst, which needs no earlier rows, or later, with FeedOffset.since"
            .formatted(position, writer));
  }

  /** Reads with a request of its own, which no other read of the tail joins. */
  private CompletionStage<List<LogRow>> readAlone(UUID writer, long from) {
    return readPage(writer, from)
        .thenCompose(page ->
            page.rows().isEmpty()
                ? requireNotDeleted(writer, from).thenApply(kept -> page)
                : completedFuture(page))
        .thenApply(page -> {
          if (replaceTailIfLater(writer, from, page)) {
            listeners.wake();
          }
          followNotifications(writer);
          return page.rows();
        });
  }

  /**
   * Like {@link #read}, but uses rows that other readers have just read. Fails if a row that is
   * known to be there is not.
   *
   * @param since when the reader began
   * @param lanes those with which it listens
   */
  public CompletionStage<List<LogRow>> readShared(
      UUID writer, long from, boolean isKnownStored, Moment since, Lanes lanes) {
    boolean isRowCached = latest(writer, from).filter(rows -> !rows.isEmpty()).isPresent();
    // A single reader has nobody to share with: later readers may not use earlier reads.
    CompletionStage<List<LogRow>> shared =
        listeners.size() <= 1
            ? read(writer, from, isKnownStored)
            : sharedPages.read(writer, from, since, () -> read(writer, from, isKnownStored));
    return shared
        // A shared read may have begun before this reader's lanes were wanted.
        .thenCompose(rows -> lanes.areIn(rows) ? completedFuture(rows) : readAlone(writer, from))
        .thenCompose(rows -> {
          if (rows.isEmpty() && isKnownStored) {
            return readRow(writer, from).thenApply(List::of);
          } else if (rows.isEmpty() && isRowCached) {
            // The cached row lacks some lanes, and is not at quorum yet. Pause to avoid a busy
            // loop.
            return clocks.pause(settings.pollInterval()).thenApply(passed -> rows);
          }
          return completedFuture(rows);
        });
  }

  /** If a read has met a gap in a log, the position below which all rows were stored; else 0. */
  public long storedTo(UUID writer) {
    return storedToByLog.getOrDefault(writer, 0L);
  }

  /** Reads a page, and wakes the readers if it shows a gap, at which they would wait for ever. */
  private CompletionStage<LogPage> readPage(UUID writer, long from) {
    return pages
        .read(writer, from, lanes())
        .thenApply(page -> {
          long pageEnd = from + page.rows().size();
          boolean showsNewGap = page.storedTo() > Math.max(pageEnd, storedTo(writer));
          if (showsNewGap) {
            storedToByLog.merge(writer, page.storedTo(), Math::max);
            listeners.wake();
          }
          return page;
        });
  }

  private CompletionStage<List<LogRow>> extendTail(
      UUID writer, long from, CompletableFuture<List<LogRow>> result) {
    readPage(writer, from)
        .whenComplete((page, failure) -> {
          if (endTailRead(writer, from, failure == null ? page : null)) {
            // One reader alone may have asked for these rows. Later reads begin after them, so
            // the other readers would not learn of them.
            listeners.wake();
          }
          Stages.complete(result, failure == null ? page.rows() : null, failure);
        });
    return result;
  }

  /** Adds the page, which is null after a failure. Returns whether readers have more to read. */
  private synchronized boolean endTailRead(UUID writer, long from, @Nullable LogPage page) {
    CachedLogTail tail = tails.get(writer);
    if (tail == null) {
      return false;
    }
    tail.reading = null;
    return page != null && tail.add(from, page);
  }

  /**
   * Makes rows that one reader has read the new tail, if they are later than the cached ones.
   * Returns whether the other readers must be woken. Nothing is cached after the last reader has
   * gone, because nothing would extend or evict it.
   */
  private synchronized boolean replaceTailIfLater(UUID writer, long from, LogPage page) {
    CachedLogTail tail = tails.get(writer);
    long end = from + page.rows().size();
    if (!polling || !writers.known().isLiving(writer) || (tail != null && tail.end() >= end)) {
      return false;
    }
    CachedLogTail later = new CachedLogTail(from);
    later.add(from, page);
    if (tail != null) {
      later.reading = tail.reading;
      later.readFrom = tail.readFrom;
    }
    tails.put(writer, later);
    return tail != null; // Readers wait only at the end of a tail.
  }

  /** Adds a row that this node has just written, which saves reading it. */
  public void written(UUID writer, LogRow row) {
    boolean isNews;
    synchronized (this) {
      CachedLogTail tail = tails.get(writer);
      isNews = tail != null && tail.add(List.of(row));
    }
    if (isNews) {
      listeners.wake();
    }
  }

  /**
   * A writer has sent a notification. Readers find a new writer through the list, and then read its
   * log.
   *
   * @param end the position after the last row that can be read
   */
  public void notified(UUID writer, long end) {
    KnownWriters known = writers.known();
    boolean isNew = known.numberOf(writer).isEmpty();
    if (!isNew && !known.isLiving(writer)) {
      return;
    }
    notifiedEnds.put(writer, end);
    if (!isNew) {
      followNotifications(writer);
    } else if (listeners.size() > 0) {
      writers.readNew();
    }
  }

  /**
   * Reads the rows of a log up to the end that the last notification named. Does nothing while no
   * reader waits for them, or if the next row is missing: readers then look for it themselves.
   */
  private void followNotifications(UUID writer) {
    long notifiedEnd = notifiedEnds.getOrDefault(writer, LogRow.FIRST_POSITION);
    long cachedEnd;
    CompletionStage<List<LogRow>> inFlight;
    synchronized (this) {
      CachedLogTail tail = tails.get(writer);
      if (tail == null || tail.end() >= notifiedEnd || tail.end() < storedTo(writer)) {
        return;
      }
      cachedEnd = tail.end();
      inFlight = tail.reading;
      if (inFlight == null && tail.hasMore()) {
        return; // The last page was full, so readers continue by themselves.
      }
    }
    if (inFlight != null) {
      // The read in flight may have begun before the row was stored.
      inFlight.whenComplete((rows, failure) -> followNotifications(writer));
    } else {
      read(writer, cachedEnd, /* isKnownStored= */ false);
    }
  }

  /** Stops polling and empties the cache if no reader is left. Returns whether it did. */
  synchronized boolean stopIfUnused() {
    polling = listeners.size() > 0;
    if (!polling) {
      sharedPages.clear();
      onUnused.run();
      tails.clear();
    }
    return !polling;
  }

  /** Searches for a log's end, beginning where its writer last reported it, if it ever did. */
  CompletionStage<Long> readEnd(RegisteredWriter writer) {
    long near = Math.max(writer.idleAt(), notifiedEnds.getOrDefault(writer.id(), 0L));
    return near == 0 ? storage.readLogEnd(writer.id()) : queries.readEnd(writer.id(), near);
  }

  /**
   * Whether a log needs frequent polls: its writer is alive, but has sent no notification for the
   * latest known rows.
   */
  boolean mayGrowUnannounced(RegisteredWriter writer) {
    Long notified = notifiedEnds.get(writer.id());
    boolean isNotified = notified != null && endOf(writer).equals(OptionalLong.of(notified));
    return !isNotified && !isSilent(writer);
  }

  boolean isSilent(RegisteredWriter writer) {
    return Duration.between(writer.lastHeartbeat(), clocks.wall().instant()).compareTo(SILENCE)
        >= 0;
  }

  /**
   * Drops a log's tail if retention has deleted the next row. That happens when this node, or all
   * of its readers, stalled for longer than rows are kept. Readers then make their own reads, and
   * fail.
   */
  CompletionStage<Void> forgetDeleted(UUID writer) {
    return storage
        .readLogBegin(writer)
        .thenAccept(begin -> {
          boolean isForgotten;
          synchronized (this) {
            CachedLogTail tail = tails.get(writer);
            isForgotten =
                tail != null && tail.end() < begin.position() && tails.remove(writer, tail);
          }
          if (isForgotten) {
            listeners.wake();
          }
        });
  }

  /** The position of the next row of a log; empty if no reader waits for it. */
  synchronized OptionalLong endOf(RegisteredWriter writer) {
    CachedLogTail tail = tails.get(writer.id());
    return tail == null || tail.hasMore() ? OptionalLong.empty() : OptionalLong.of(tail.end());
  }
}
