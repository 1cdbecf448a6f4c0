// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.writerlog.Seal;
import io.holdfast.internal.writerlog.WriterLog;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Stores the {@link Seal} of a writer that stops in order, after its log has ended. Other writers
 * then take its streams without revoking it, except those <em>in doubt</em>, in which a failed
 * write may still arrive. Without a seal claims are only slower, so any obstacle ends these steps:
 *
 * <ol>
 *   <li>Admit no more operations, because no revocation will tell this writer of its losses. A
 *       fence read in flight may still succeed: its caller asked before the seal existed.
 *   <li>Wait for the admitted operations, and note the streams in doubt.
 *   <li>Check that nobody closes the log. Readers might not take its last rows, and would miss the
 *       dependencies in them.
 *   <li>Store the seal.
 * </ol>
 *
 * <p>Thread-safe.
 *
 * <p>A claimer names the end of the sealed log in the {@code after} of its next row. If the stream
 * has no batch of the sealed epoch, it adds the seal's {@code after}.
 */
final class Sealing {
  /** Keeps a seal's hashes of ids at 80 kB. An outage may leave each write in flight in doubt. */
  private static final int MAX_DOUBTS = 10_000;

  /** Places in other logs that readers must reach first. Claimers copy them into log rows. */
  private static final int MAX_DEPENDENCIES = 100;

  private final FenceStorage<?> storage;
  private final UUID writer;
  private final StreamCache cache;
  private final WriterLog log;
  private final AtomicBoolean begun = new AtomicBoolean();
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  Sealing(FenceStorage<?> storage, UUID writer, StreamCache cache, WriterLog log) {
    this.storage = storage;
    this.writer = writer;
    this.cache = cache;
    this.log = log;
  }

  /** Begins an operation. Must be called in the stream's queue, so that step 2 finds it. */
  <T> CompletionStage<T> admit(
      CachedStream stream, Function<CachedStream, CompletionStage<T>> operation) {
    return begun.get()
        ? failedFuture(
            new StorageException(
                "writer %s has ended and serves stream '%s' no more; recover the stream first"
                    .formatted(writer, stream.persistenceId),
                Effect.NONE))
        : operation.apply(stream);
  }

  /** Makes one attempt, however often it is called. The stage never fails. */
  CompletionStage<Void> run() {
    if (begun.compareAndSet(false, true)) {
      cache
          .awaitDoubts() // Step 2
          .thenCompose(this::store)
          .whenComplete((stored, failure) -> over.complete(null));
    }
    return over;
  }

  /** Steps 3 ({@code confirm}) and 4. The log gives no seal unless all its rows are stored. */
  private CompletionStage<Void> store(List<String> doubts) {
    if (!cache.hasOwnedAny() || doubts.size() > MAX_DOUBTS) {
      return completedFuture(null);
    }
    return log.seal(doubts.stream().map(String::hashCode).collect(Collectors.toSet()))
        .filter(seal -> seal.after().size() <= MAX_DEPENDENCIES)
        .map(seal -> log.confirm().thenCompose(open -> storage.insertSeal(writer, seal)))
        .orElseGet(() -> completedFuture(null));
  }
}
