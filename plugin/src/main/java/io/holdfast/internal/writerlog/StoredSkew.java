// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Keeps the {@link TimeSkew} in a writer's entry as wide as its batches need. Thread-safe. */
final class StoredSkew {
  private final WriterStorage storage;
  private final UUID writer;

  /** Includes all that was sent, because a write that has failed may still arrive. */
  @GuardedBy("this")
  private TimeSkew wanted = TimeSkew.INITIAL;

  @GuardedBy("this")
  private TimeSkew stored = TimeSkew.INITIAL;

  /** The write of {@code wanted}, which all waiting batches share. */
  @GuardedBy("this")
  private CompletableFuture<Void> widening = completedFuture(null);

  StoredSkew(WriterStorage storage, UUID writer) {
    this.storage = storage;
    this.writer = writer;
  }

  /** Must be called for each new entry of the writer. */
  CompletionStage<Void> storeAt(long number) {
    TimeSkew skew;
    synchronized (this) {
      skew = wanted;
    }
    return storage.storeSkew(writer, number, skew).thenRun(() -> recordStored(skew));
  }

  private synchronized void recordStored(TimeSkew skew) {
    stored = stored.union(skew);
  }

  /** Completes when the writer has an entry whose skew includes this one. */
  CompletionStage<?> include(TimeSkew needed, Supplier<CompletionStage<Long>> number) {
    CompletableFuture<Void> write = null;
    synchronized (this) {
      if (!stored.includes(needed)) {
        if (wanted.includes(needed) && !widening.isDone()) {
          return widening;
        }
        wanted = wanted.union(needed);
        write = new CompletableFuture<>();
        widening = write;
      }
    }
    return write == null ? number.get() : widen(number.get(), write);
  }

  private CompletionStage<Void> widen(CompletionStage<Long> number, CompletableFuture<Void> write) {
    number
        .thenCompose(this::storeAt)
        .whenComplete((done, failure) -> Stages.complete(write, null, failure));
    return write;
  }
}
