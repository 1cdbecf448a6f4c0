// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.writerlog.LogStorage;
import io.holdfast.internal.writerlog.Seal;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the seals of other writers for {@link ColdStreams}. A {@link Seal} says that its writer has
 * stopped in order, so its streams need no full claim. A seal never changes, and is cached. Its
 * absence is not cached, because the writer may still stop. Thread-safe.
 */
final class Seals {
  private static final int MAX_REMEMBERED = 1_000;

  private final LogStorage storage;
  private final WriterSettings settings;

  /** The seals that were found, and the reads in flight. */
  private final Map<UUID, CompletionStage<Optional<Seal>>> seals =
      Collections.synchronizedMap(new RecentEntries<>(MAX_REMEMBERED));

  Seals(LogStorage storage, WriterSettings settings) {
    this.storage = storage;
    this.settings = settings;
  }

  /** The seal of a stream's only possible owner, if it holds for the stream. Never fails. */
  CompletionStage<Optional<Seal>> covering(String persistenceId, StreamOwnership row) {
    boolean hasNoRivalBid = row.isOwnedBy(row.owner());
    return settings.trustsSeals() && hasNoRivalBid
        ? of(row.owner()).thenApply(found -> found.filter(seal -> applies(seal, persistenceId)))
        : completedFuture(Optional.empty());
  }

  /** A writer without a log has adopted no batches, so its seal counts only with the feed off. */
  private boolean applies(Seal seal, String persistenceId) {
    boolean isFeedOff = settings.maxOpenLogRows() == 0;
    return seal.covers(persistenceId) && (seal.hasLog() || isFeedOff);
  }

  /** Concurrent callers share a read. A failed read finds no seal, which is always safe. */
  private CompletionStage<Optional<Seal>> of(UUID writer) {
    CompletableFuture<Optional<Seal>> answer = new CompletableFuture<>();
    CompletionStage<Optional<Seal>> known = seals.putIfAbsent(writer, answer);
    if (known != null) {
      return known;
    }
    storage
        .readSeal(writer)
        .thenCompose(
            seal -> seal.isPresent() ? ifLogIsThere(writer, seal.get()) : completedFuture(seal))
        .exceptionally(failure -> Optional.empty())
        .thenAccept(seal -> {
          if (seal.isEmpty()) {
            seals.remove(writer, answer);
          }
          answer.complete(seal);
        });
    return answer;
  }

  /** A backup may have a seal without the end of its log. Retention never deletes a last row. */
  private CompletionStage<Optional<Seal>> ifLogIsThere(UUID writer, Seal seal) {
    return seal.hasRows()
        ? storage
            .readLog(writer, seal.logEnd() - 1, 1)
            .thenApply(last -> last.isEmpty() ? Optional.empty() : Optional.of(seal))
        : completedFuture(Optional.of(seal));
  }
}
