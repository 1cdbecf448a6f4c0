// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.paging;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.EmptiedStreams;
import io.holdfast.internal.feed.fetch.WantedBatch;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Drops the batches of {@link EmptiedStreams} from one reader's pages. One call at a time. */
public final class RemovedBatches {
  private static final int PARALLEL_READS = 16;

  private final Supplier<CompletionStage<EmptiedStreams>> refreshed;

  /** Null before the first page, for which the node looks for a new truncation. */
  private volatile @Nullable EmptiedStreams emptied;

  /** The suspects of the last check whose rows exist. */
  private volatile Set<LogEntry> present = Set.of();

  public RemovedBatches(Supplier<CompletionStage<EmptiedStreams>> refreshed) {
    this.refreshed = refreshed;
  }

  boolean needsCheck(List<WantedBatch> batches) {
    EmptiedStreams known = emptied;
    if (known == null) {
      return true;
    }
    for (WantedBatch batch : batches) {
      if (known.isSuspect(batch.selected().entry())
          && !present.contains(batch.selected().entry())) {
        return true;
      }
    }
    return false;
  }

  /** Returns the batches that remain, in their order. */
  CompletionStage<List<WantedBatch>> check(List<WantedBatch> batches) {
    EmptiedStreams known = emptied;
    return (known == null ? refreshed.get() : completedFuture(known))
        .thenCompose(streams -> check(batches, streams));
  }

  private CompletionStage<List<WantedBatch>> check(
      List<WantedBatch> batches, EmptiedStreams streams) {
    Set<LogEntry> found = ConcurrentHashMap.newKeySet();
    Set<LogEntry> removed = ConcurrentHashMap.newKeySet();
    return Stages.atATime(
            PARALLEL_READS,
            batches.stream()
                .map(batch -> batch.selected().entry())
                .filter(streams::isSuspect)
                .toList(),
            entry ->
                (present.contains(entry) ? completedFuture(false) : streams.isRemoved(entry))
                    .thenApply(isRemoved -> (isRemoved ? removed : found).add(entry)))
        .thenApply(read -> {
          emptied = streams;
          present = found;
          return batches.stream().filter(one -> !removed.contains(one.selected().entry())).toList();
        });
  }
}
