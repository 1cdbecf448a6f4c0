// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.memory.ReadAhead;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.fence.SettledReads;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.query.QueryUnavailableException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Reads the settled events of one stream without its actor. An event that was emitted always stays
 * in the stream's history. Thread-safe. Each run of a source reads the events again.
 *
 * <p>Each read first finds where the settled events end. That {@link SettledStream} is complete,
 * unless a claim in progress or a suspected loss leaves the last batch unsettled. A suspicion that
 * outlasts the settle timeout is reported as damage.
 */
public final class SettledEvents {
  /** The delay before the next look at a stream that is being claimed. */
  private static final Backoff PAUSES = Backoff.ofMillis(100, 100);

  private final ActorSystem system;
  private final CassandraStorage storage;
  private final SettledReads reads;
  private final QuerySettings settings;
  private final Clocks clocks;

  public SettledEvents(
      ActorSystem system, CassandraStorage storage, QuerySettings settings, Clocks clocks) {
    this.system = system;
    this.storage = storage;
    this.reads = new SettledReads(storage);
    this.settings = settings;
    this.clocks = clocks;
  }

  /** The events from {@code from} to {@code to} that were acknowledged before the source runs. */
  public Source<EventRow, NotUsed> current(String persistenceId, long from, long to) {
    return PageSource.of(
        () ->
            awaitSettled(persistenceId, to)
                .thenCompose(settled -> openCurrent(persistenceId, from, to, settled)),
        current -> nextPage(persistenceId, to, current),
        current -> current.pages().close());
  }

  private CompletionStage<CurrentPages> openCurrent(
      String persistenceId, long from, long to, SettledStream settled) {
    return openPages(persistenceId, SequenceNrRange.undeleted(from, to, settled), Use.byConsumer())
        .thenApply(pages -> new CurrentPages(settled, pages));
  }

  /** Emits the settled events, then fails if there are others. */
  private CompletionStage<Optional<List<EventRow>>> nextPage(
      String persistenceId, long to, CurrentPages current) {
    return current
        .pages()
        .next()
        .thenApply(page -> {
          if (page.isEmpty()) {
            requireEnough(persistenceId, current.settled(), to);
          }
          return page;
        });
  }

  private record CurrentPages(SettledStream settled, ReadAhead<EventRow> pages) {}

  /**
   * The events up to {@code to}, including future ones.
   *
   * @param from provides the first sequence number when the source runs
   */
  public Source<EventRow, NotUsed> live(
      String persistenceId, Supplier<CompletionStage<Long>> from, long to) {
    return PageSource.of(
        () -> from.get().thenApply(first -> new LivePages(persistenceId, Math.max(1, first), to)),
        LivePages::next,
        LivePages::close);
  }

  /**
   * Emits one settled range after the other in a single source. A source of sources would hold one
   * more event for each range, in addition to the page.
   */
  private final class LivePages {
    private final String persistenceId;
    private final long to;
    private long nextNr;

    @GuardedBy("this")
    private @Nullable ReadAhead<EventRow> rangePages;

    @GuardedBy("this")
    private boolean closed;

    LivePages(String persistenceId, long from, long to) {
      this.persistenceId = persistenceId;
      this.nextNr = from;
      this.to = to;
    }

    /** Empty after {@code to}. A page without rows only means that the source must ask again. */
    CompletionStage<Optional<List<EventRow>>> next() {
      ReadAhead<EventRow> pages = rangePages();
      if (pages != null) {
        // The end of a range must not end the source, so it becomes a page without rows.
        return pages.next().thenApply(page -> Optional.of(page.orElseGet(this::closeRange)));
      }
      return nextNr > to
          ? completedFuture(Optional.empty())
          : poll(persistenceId, nextNr).thenCompose(this::openRange);
    }

    private CompletionStage<Optional<List<EventRow>>> openRange(SettledStream settled) {
      SequenceNrRange range = SequenceNrRange.undeleted(nextNr, to, settled);
      nextNr = Math.max(nextNr, Math.min(to, settled.sequenceNr()) + 1);
      return range.isEmpty()
          ? completedFuture(Optional.of(List.of()))
          : openPages(persistenceId, range, Use.bySubscriber())
              .thenCompose(pages -> {
                setRangePages(pages);
                return pages.next().thenApply(page -> Optional.of(page.orElse(List.of())));
              });
    }

    private synchronized @Nullable ReadAhead<EventRow> rangePages() {
      return rangePages;
    }

    private synchronized void setRangePages(ReadAhead<EventRow> pages) {
      rangePages = pages;
      if (closed) {
        pages.close();
      }
    }

    /** Returns the page without rows that follows each range. */
    private synchronized List<EventRow> closeRange() {
      if (rangePages != null) {
        rangePages.close();
      }
      rangePages = null;
      return List.of();
    }

    synchronized void close() {
      closed = true;
      closeRange();
    }
  }

  /** One event of the feed. Empty if it is deleted and not kept, rejected, or not yet stored. */
  public CompletionStage<Optional<EventRow>> find(String persistenceId, long sequenceNr) {
    return awaitSettled(persistenceId, sequenceNr)
        .thenApply(settled -> requireEnough(persistenceId, settled, sequenceNr))
        .thenApply(settled -> SequenceNrRange.stored(sequenceNr, sequenceNr, settled))
        .thenCompose(range -> openPages(persistenceId, range, Use.byNode()))
        .thenCompose(pages -> pages.next().whenComplete((found, failure) -> pages.close()))
        .thenApply(rows -> rows.map(found -> found.get(0)));
  }

  /** The highest sequence number, including deleted events; 0 for a stream without events. */
  public CompletionStage<Long> highestSequenceNr(String persistenceId) {
    return whole(persistenceId)
        .thenApply(settled -> KeptDeletions.usedTo(settled.sequenceNr(), settled.properties()));
  }

  /** A stream with all events that were acknowledged before the call. */
  CompletionStage<SettledStream> whole(String persistenceId) {
    return awaitSettled(persistenceId, Long.MAX_VALUE)
        .thenApply(settled -> requireEnough(persistenceId, settled, Long.MAX_VALUE));
  }

  private static boolean isEnough(SettledStream settled, long to) {
    return settled.complete() || settled.sequenceNr() >= to;
  }

  private SettledStream requireEnough(String persistenceId, SettledStream settled, long to) {
    if (isEnough(settled, to)) {
      return settled;
    }
    settled.requireNoSuspectedLoss();
    throw new QueryUnavailableException(
        String.format(
            Locale.ROOT,
            "'%s' has been claimed by another writer for more than %,d ms (%s), and whether its events"
                + " after %d are part of its history is not decided."
                + " A node that reads the stream completes that claim within a minute; try again",
            persistenceId,
            settings.settleTimeout().toMillis(),
            settings.settleTimeoutPath(),
            settled.sequenceNr()));
  }

  private CompletionStage<SettledStream> awaitSettled(String persistenceId, long to) {
    return readUntil(persistenceId, settled -> isEnough(settled, to));
  }

  /** Waits, and finally fails, only while a suspected loss holds up the event {@code next}. */
  private CompletionStage<SettledStream> readPastSuspicion(String persistenceId, long next) {
    return readUntil(persistenceId, one -> isEnough(one, next) || one.suspectedLoss() == null)
        .thenApply(last -> isEnough(last, next) ? last : last.requireNoSuspectedLoss());
  }

  /** After the timeout, returns the last result, even if that is not the wanted one. */
  private CompletionStage<SettledStream> readUntil(
      String persistenceId, Predicate<SettledStream> isWanted) {
    return new Polling(clocks, PAUSES, settings.settleTimeout(), system.dispatcher())
        .until(clocks.now(), () -> reads.read(persistenceId), isWanted);
  }

  /**
   * Reads what is settled. If nothing is settled from {@code next} on, the result is delayed until
   * this actor system writes to the stream or the refresh interval has passed. Only the
   * subscriber's demand starts the next read, so a stream without subscribers is not read.
   */
  private CompletionStage<SettledStream> poll(String persistenceId, long next) {
    // Listen before the read, or a write between the two would be noticed an interval later.
    CompletableFuture<Void> wakeUp = storage.nextWrite(persistenceId);
    return readPastSuspicion(persistenceId, next)
        .whenComplete((settled, failure) -> {
          if (failure != null) {
            wakeUp.complete(null); // Ends the listening.
          }
        })
        .thenCompose(settled -> {
          if (settled.sequenceNr() >= next) {
            wakeUp.complete(null);
          } else {
            clocks.onTimeout(wakeUp, settings.refreshInterval(), () -> wakeUp.complete(null));
          }
          return wakeUp.thenApplyAsync(ended -> settled, system.dispatcher());
        });
  }

  /** The use tells the node's memory budget who holds the pages, and how long to wait for room. */
  private CompletionStage<ReadAhead<EventRow>> openPages(
      String persistenceId, SequenceNrRange range, Use use) {
    long limit = Long.MAX_VALUE;
    int pageSize = settings.pageSize();
    var all = new EventPages.Range(range.from(), range.to(), limit, pageSize, /* reverse= */ false);
    return storage.readEvents(persistenceId, all, use);
  }

  /**
   * Sequence numbers to read, both inclusive. The rows up to {@code settled.deletedTo()} are gone.
   * The stream's properties may name later events that are deleted, but still stored for the feed.
   */
  private record SequenceNrRange(long from, long to) {
    static SequenceNrRange undeleted(long from, long to, SettledStream settled) {
      long firstUndeleted = KeptDeletions.deletedTo(/* purgedTo= */ 0, settled.properties()) + 1;
      return stored(Math.max(from, firstUndeleted), to, settled);
    }

    static SequenceNrRange stored(long from, long to, SettledStream settled) {
      return new SequenceNrRange(
          Math.max(Math.max(1, from), settled.deletedTo() + 1), Math.min(to, settled.sequenceNr()));
    }

    boolean isEmpty() {
      return to < from;
    }
  }
}
