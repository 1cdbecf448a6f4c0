// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.verdicts;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.RecentEntries;
import io.holdfast.internal.SharedRead;
import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.feed.common.SharedPages;
import io.holdfast.internal.fence.EntryResolver;
import io.holdfast.internal.fence.EntryResolver.Verdict;
import io.holdfast.internal.fence.FenceStorage;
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
 * Decides log entries that no later row has decided, once for all readers of an actor system.
 * Thread-safe.
 */
public final class EntryVerdicts {
  private static final int MAX_REMEMBERED = 10_000;

  /** How long a missing batch is awaited. A revocation would fail a write that is only slow. */
  private static final Duration REVOCATION_DELAY = Duration.ofSeconds(3);

  private record Place(UUID writer, long position) {}

  private record Key(UUID writer, long position, int index) {}

  private final FenceStorage<?> storage;
  private final Clocks clocks;
  private final Duration retryDelay;
  private final Map<Key, Inquiry> inquiries =
      Collections.synchronizedMap(new RecentEntries<>(MAX_REMEMBERED));

  /** The rows that readers of some lanes have read whole, weighed by their entries. */
  private final SharedPages<Place, List<LogRow>> wholeRows;

  private final Moment created;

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
    return inquiries
        .computeIfAbsent(
            new Key(writer, row.position(), index),
            key -> new Inquiry(writer, row.entries().get(index)))
        .looks
        .get();
  }

  /**
   * The verdicts for a row, by index. Entries that are not needed count as void.
   *
   * @return empty if the row has not reached a quorum yet, so that no offset may pass it
   */
  public CompletionStage<Optional<List<Verdict>>> decideRow(
      UUID writer, LogRow row, IntPredicate isNeeded) {
    Verdict[] verdicts = new Verdict[row.entries().size()];
    Arrays.fill(verdicts, Verdict.VOID);
    List<Integer> needed = IntStream.range(0, verdicts.length).filter(isNeeded).boxed().toList();
    // Only a read of the whole row makes it durable.
    CompletionStage<List<LogRow>> whole =
        Lanes.ALL.areIn(List.of(row))
            ? completedFuture(List.of(row))
            : wholeRows.share(
                new Place(writer, row.position()),
                created,
                () -> storage.readLog(writer, row.position(), 1));
    return whole.thenCompose(
        rows ->
            rows.isEmpty()
                ? clocks.pause(retryDelay).thenApply(passed -> Optional.<List<Verdict>>empty())
                : Stages.tryEach(
                        needed,
                        index ->
                            decide(writer, rows.get(0), index)
                                .thenAccept(found -> verdicts[index] = found))
                    .thenApply(done -> Optional.of(List.of(verdicts))));
  }

  /** The looks at one entry, one at a time. */
  private final class Inquiry {
    final SharedRead<Verdict> looks = new SharedRead<>(this::look);
    private final UUID writer;
    private final LogEntry entry;
    private final Moment began = clocks.now();
    private volatile Verdict last = Verdict.MISSING;
    private volatile CompletionStage<Void> rested = completedFuture(null);

    Inquiry(UUID writer, LogEntry entry) {
      this.writer = writer;
      this.entry = entry;
    }

    private CompletionStage<Verdict> look() {
      return last.isFinal()
          ? completedFuture(last)
          : rested
              .thenCompose(
                  due ->
                      new EntryResolver(storage, clocks.hasPassed(REVOCATION_DELAY, began))
                          .decide(writer, entry))
              .thenApply(
                  found -> {
                    last = found;
                    if (!found.isFinal()) {
                      rested = clocks.pause(retryDelay);
                    }
                    return found;
                  });
    }
  }
}
