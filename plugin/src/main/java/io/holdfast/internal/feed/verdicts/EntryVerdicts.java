// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.verdicts;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.SharedRead;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.feed.common.SharedPages;
import io.holdfast.internal.fence.EntryResolver;
import io.holdfast.internal.fence.EntryResolver.Verdict;
import io.holdfast.internal.fence.FenceStorage;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Decides whether feed readers should deliver the last entries of a writer log when their writer
 * has not published their outcomes in time. Thread-safe.
 *
 * <p>Each entry stands for a batch of events, and normally a later log row says whether that batch
 * was acknowledged. If the writer dies first, an {@link EntryResolver} must look at the batch's
 * stream to reach a {@link Verdict}. That takes several requests, so the readers of a node share
 * one {@link Inquiry} per entry.
 *
 * <p>For example, a writer logs an entry and dies before the event itself is stored. The verdict is
 * {@code MISSING}, and readers ask again. After {@link #REVOCATION_DELAY}, the inquiry revokes the
 * writer's ownership of the stream, so that the event can never be acknowledged. The verdict is
 * then {@code VOID}, which is final: readers skip the entry.
 */
public final class EntryVerdicts {
  private static final int MAX_REMEMBERED = 10_000;

  /**
   * How long to wait for a missing batch. An earlier revocation could fail a write that is only
   * slow.
   */
  private static final Duration REVOCATION_DELAY = Duration.ofSeconds(3);

  private record RowKey(UUID writer, long position) {}

  private record EntryKey(UUID writer, long position, int index) {}

  private final FenceStorage<?> storage;
  private final Clocks clocks;
  private final Duration retryDelay;
  private final Map<EntryKey, Inquiry> inquiries =
      Collections.synchronizedMap(new RecentEntries<>(MAX_REMEMBERED));

  /** Shares the reads of {@link #readAllLanes}. Each finds at most one row, weighed by entries. */
  private final SharedPages<RowKey, List<LogRow>> wholeRows;

  private final Moment created; // Any read of a whole row since then may be shared.

  public EntryVerdicts(FenceStorage<?> storage, Clocks clocks, Duration retryDelay) {
    this.storage = storage;
    this.clocks = clocks;
    this.retryDelay = retryDelay;
    this.wholeRows =
        new SharedPages<>(
            clocks, MAX_REMEMBERED, rows -> rows.isEmpty() ? 1 : rows.get(0).entries().size());
    this.created = clocks.now();
  }

  /**
   * A verdict that held at some moment after this call. Repeated reads are delayed, so callers may
   * ask again immediately.
   */
  public CompletionStage<Verdict> decide(UUID writer, LogRow row, int index) {
    EntryKey key = new EntryKey(writer, row.position(), index);
    Inquiry inquiry =
        inquiries.computeIfAbsent(key, absent -> new Inquiry(writer, row.entries().get(index)));
    return inquiry.sharedVerdict.get();
  }

  /**
   * The verdicts for a row, by index. Entries that are not needed count as void.
   *
   * @return empty if the row has not reached a quorum yet, so that no offset may pass it
   */
  public CompletionStage<Optional<List<Verdict>>> decideRow(
      UUID writer, LogRow row, IntPredicate isNeeded) {
    int entries = row.entries().size();
    List<Integer> needed = IntStream.range(0, entries).filter(isNeeded).boxed().toList();
    return readAllLanes(writer, row)
        .thenCompose(found ->
            found.isEmpty()
                ? clocks.pause(retryDelay).thenApply(passed -> Optional.<List<Verdict>>empty())
                : decideEntries(writer, found.get(0), needed, entries));
  }

  /**
   * Reads the whole row, if the reader has only some streams' entries. Only such a read repairs the
   * row to a quorum.
   */
  private CompletionStage<List<LogRow>> readAllLanes(UUID writer, LogRow row) {
    RowKey key = new RowKey(writer, row.position());
    return Lanes.ALL.areIn(List.of(row))
        ? completedFuture(List.of(row))
        : wholeRows.share(key, created, () -> storage.readLog(writer, row.position(), 1));
  }

  private CompletionStage<Optional<List<Verdict>>> decideEntries(
      UUID writer, LogRow row, List<Integer> needed, int entries) {
    Verdict[] verdicts = new Verdict[entries];
    Arrays.fill(verdicts, Verdict.VOID);
    return Stages.tryEach(
            needed, i -> decide(writer, row, i).thenAccept(found -> verdicts[i] = found))
        .thenApply(done -> Optional.of(List.of(verdicts)));
  }

  /** The attempts to decide one entry. They run one at a time, with a backoff between them. */
  private final class Inquiry {
    final SharedRead<Verdict> sharedVerdict = new SharedRead<>(this::readVerdict);
    private final UUID writer;
    private final LogEntry entry;
    private final Moment began = clocks.now();
    private volatile Verdict lastVerdict = Verdict.MISSING;
    private volatile CompletionStage<Void> backoff = completedFuture(null);

    Inquiry(UUID writer, LogEntry entry) {
      this.writer = writer;
      this.entry = entry;
    }

    private CompletionStage<Verdict> readVerdict() {
      return lastVerdict.isFinal()
          ? completedFuture(lastVerdict)
          : backoff.thenCompose(due -> askStream()).thenApply(this::remember);
    }

    private CompletionStage<Verdict> askStream() {
      boolean revokes = clocks.hasPassed(REVOCATION_DELAY, began);
      return new EntryResolver(storage, revokes).decide(writer, entry);
    }

    private Verdict remember(Verdict found) {
      lastVerdict = found;
      if (!found.isFinal()) {
        backoff = clocks.pause(retryDelay);
      }
      return found;
    }
  }
}
