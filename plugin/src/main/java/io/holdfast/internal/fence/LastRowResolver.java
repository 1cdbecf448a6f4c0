// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * Settles the last row of a log when no row follows, because its writer has died or is cut off. It
 * decides each entry by how far the entry's stream {@linkplain SettledReads is settled}.
 * Thread-safe.
 */
public final class LastRowResolver {
  private final FenceStorage<?> storage;
  private final SettledReads reads;

  public LastRowResolver(FenceStorage<?> storage) {
    this.storage = storage;
    this.reads = new SettledReads(storage);
  }

  /**
   * The indexes of the row's entries that are not history and never will be.
   *
   * @return empty if this is undecided for some entries, because their stream is being claimed: ask
   *     again
   */
  public CompletionStage<Optional<Set<Integer>>> settle(LogRow row) {
    return settle(row, 0, new TreeSet<>());
  }

  private CompletionStage<Optional<Set<Integer>>> settle(
      LogRow row, int index, Set<Integer> voided) {
    if (index == row.entries().size()) {
      return completedFuture(Optional.of(voided));
    }
    LogEntry entry = row.entries().get(index);
    if (entry.isState()) {
      // It is valid whether or not the write was made.
      return settle(row, index + 1, voided);
    }
    return reads
        .read(entry.persistenceId())
        .thenCompose(
            settled -> {
              boolean isHistory = settled.sequenceNr() >= entry.lastSequenceNr();
              if (!isHistory && !settled.complete()) {
                return completedFuture(Optional.<Boolean>empty());
              }
              return isHistory
                  ? stands(entry).thenApply(Optional::of)
                  : completedFuture(Optional.of(false));
            })
        .thenCompose(
            stands -> {
              if (stands.isEmpty()) {
                return completedFuture(Optional.<Set<Integer>>empty());
              }
              if (!stands.get()) {
                voided.add(index);
              }
              return settle(row, index + 1, voided);
            });
  }

  /**
   * Whether the settled events at the entry's place are its batch. Missing rows that no deletion
   * explains are damage, which a reader must not pass over.
   */
  private CompletionStage<Boolean> stands(LogEntry entry) {
    long last = entry.lastSequenceNr();
    return storage
        .readBatch(entry.persistenceId(), last)
        .thenCompose(
            batch ->
                batch.isPresent()
                    ? completedFuture(batch.get().entry().isSame(entry))
                    : storage
                        .readOwnership(entry.persistenceId())
                        .thenApply(
                            row ->
                                row.isPresent()
                                    && row.get().hasEpoch(entry.epoch())
                                    && row.get().deletedTo() < last));
  }
}
