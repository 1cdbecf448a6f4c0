// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Settles the last row of a log when no row follows, because its writer has died or is cut off. It
 * decides each entry by how far the entry's stream {@linkplain SettledReads is settled}.
 *
 * <p>The batch of an early entry may be missing only because its writer is slow. So an entry is
 * void only if its batch is missing <em>after</em> its epoch was revoked. The fence read follows
 * the batch, so the writer cannot acknowledge it then. Thread-safe.
 */
public final class LastRowResolver {
  private final FenceStorage<?> storage;
  private final SettledReads reads;
  private final boolean revokes;

  /**
   * @param revokes whether to revoke the epoch of a missing batch, instead of waiting for it
   */
  public LastRowResolver(FenceStorage<?> storage, boolean revokes) {
    this.revokes = revokes;
    this.storage = storage;
    this.reads = new SettledReads(storage);
  }

  /**
   * The indexes of the row's entries that are not history and never will be.
   *
   * @return empty if this is undecided for some entries, because their stream is being claimed or
   *     their batch may still come: ask again
   */
  public CompletionStage<Optional<Set<Integer>>> settle(UUID writer, LogRow row) {
    return settle(writer, row, 0, new TreeSet<>());
  }

  private CompletionStage<Optional<Set<Integer>>> settle(
      UUID writer, LogRow row, int index, Set<Integer> voided) {
    if (index == row.entries().size()) {
      return completedFuture(Optional.of(voided));
    }
    LogEntry entry = row.entries().get(index);
    if (entry.isState()) {
      // It is valid whether or not the write was made.
      return settle(writer, row, index + 1, voided);
    }
    return decide(writer, entry, false)
        .thenCompose(
            stands -> {
              if (stands.isEmpty()) {
                return completedFuture(Optional.<Set<Integer>>empty());
              }
              if (!stands.get()) {
                voided.add(index);
              }
              return settle(writer, row, index + 1, voided);
            });
  }

  /**
   * Whether the entry's batch is history; empty if that is undecided.
   *
   * @param isEnded whether the entry's epoch is known to have ended
   */
  private CompletionStage<Optional<Boolean>> decide(UUID writer, LogEntry entry, boolean isEnded) {
    return reads
        .read(entry.persistenceId())
        .thenCompose(
            settled -> {
              if (settled.sequenceNr() >= entry.lastSequenceNr()) {
                return stands(entry).thenApply(Optional::of);
              }
              if (!settled.complete()) {
                return completedFuture(Optional.empty());
              }
              return isEnded
                  ? completedFuture(Optional.of(false))
                  : endEpoch(writer, entry)
                      .thenCompose(
                          ended ->
                              ended
                                  ? decide(writer, entry, true)
                                  : completedFuture(Optional.empty()));
            });
  }

  /**
   * Returns whether the epoch has ended. A reader that must not write waits for others to end it.
   */
  private CompletionStage<Boolean> endEpoch(UUID writer, LogEntry entry) {
    return hasEnded(writer, entry.persistenceId(), entry.epoch())
        .thenCompose(
            ended ->
                ended || !revokes
                    ? completedFuture(ended)
                    : storage
                        .revoke(writer, Map.of(entry.persistenceId(), entry.epoch()))
                        .handle((revoked, failure) -> failure == null));
  }

  /** Whether a claim, a revocation or a {@link LogClosing} has ended the epoch. */
  private CompletionStage<Boolean> hasEnded(UUID writer, String id, long epoch) {
    return storage
        .readOwnership(id)
        .thenCompose(
            row ->
                row.isPresent() && row.get().hasEpoch(epoch)
                    ? storage
                        .readRevocations(writer, id)
                        .thenCombine(
                            storage.readLogLimit(writer),
                            (revocations, limit) ->
                                limit < Long.MAX_VALUE
                                    || revocations.stream().anyMatch(one -> one.covers(id, epoch)))
                    : completedFuture(true));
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
