// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static io.holdfast.internal.errors.Invariant.WHOLE_FEED;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the batches whose writes have started but have no known outcome, so that retention does
 * not delete the writer log rows that they may need. Thread-safe.
 *
 * <p>Each batch stores the log's next position at its start, say 40. A later owner of the stream
 * searches the log for the batch from row 40 on, and assumes that it was logged if that row has
 * been deleted. So row 40 must stay until the batch is acknowledged or certainly not stored. After
 * a timeout neither is known, and the row stays until {@link #recordFailed} has recorded the batch
 * as unlogged.
 */
final class IssuedBatches {
  private final WriterStorage storage;

  /** The number of tracked batches for each log position. */
  @GuardedBy("this")
  private final TreeMap<Long, Integer> positions = new TreeMap<>();

  /** Batches that have failed and are not recorded yet, with their log positions. */
  @GuardedBy("this")
  private final Map<LogEntry, Long> failed = new LinkedHashMap<>();

  @GuardedBy("this")
  private boolean recording;

  IssuedBatches(WriterStorage storage) {
    this.storage = storage;
  }

  synchronized void add(long position) {
    positions.merge(position, 1, Integer::sum);
  }

  /** Ends the write of a batch. Without a failure, the batch is acknowledged. */
  synchronized void ended(LogEntry batch, long position, @Nullable Throwable failure) {
    if (failure == null || StorageException.hasNoEffect(failure)) {
      remove(position);
    } else {
      failed.put(batch, position);
    }
  }

  @GuardedBy("this")
  private void remove(long position) {
    assert positions.containsKey(position)
        : WHOLE_FEED.violated("a batch keeps its log position until it ends", this);
    positions.computeIfPresent(position, (at, batches) -> batches == 1 ? null : batches - 1);
  }

  synchronized boolean isAnyInFlight() {
    return positions.values().stream().mapToInt(batches -> batches).sum() > failed.size();
  }

  /** The first position that one of these batches needs, if that is below the given one. */
  synchronized long firstNeeded(long position) {
    return positions.isEmpty() ? position : Math.min(position, positions.firstKey());
  }

  /** Records the batches that have failed, and may be stored, one after the other. */
  CompletionStage<Void> recordFailed() {
    List<LogEntry> batches;
    synchronized (this) {
      if (recording || failed.isEmpty()) {
        return completedFuture(null);
      }
      recording = true;
      batches = List.copyOf(failed.keySet());
    }
    return Stages.oneByOne(
            batches, batch -> storage.recordUnlogged(batch).thenRun(() -> recorded(batch)))
        .whenComplete((done, failure) -> endRecording());
  }

  private synchronized void endRecording() {
    recording = false;
  }

  private synchronized void recorded(LogEntry batch) {
    Long position = failed.remove(batch);
    if (position != null) {
      remove(position);
    }
  }

  /** The model-checking tests compare states by this string. */
  @Override
  public synchronized String toString() {
    return positions.toString() + failed + recording;
  }
}
