// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The terms whose actors have left this node's memory after other nodes got tickets of them. The
 * stream's next actor continues such a term. Otherwise a node that evicts its actors faster than
 * callers answer would return each of their attempts for ever. Thread-safe.
 */
public final class OpenTerms {
  /** A term, and the epoch of the ownership in which it lies. */
  public record Term(long epoch, long term) {}

  private record Left(Term term, long nanos) {}

  /** Each takes some 130 bytes besides its id. */
  private static final int MAX_STREAMS = 50_000;

  /** The oldest comes first. */
  @GuardedBy("this")
  private final Map<String, Left> byStream = new LinkedHashMap<>();

  private final long keepNanos;
  private final LongSupplier nanoTime;

  /**
   * @param keep how long a caller waits at most. A term may be forgotten at any time
   */
  public OpenTerms(Duration keep, LongSupplier nanoTime) {
    this.keepNanos = keep.toNanos();
    this.nanoTime = nanoTime;
  }

  public synchronized void put(String streamId, Term term) {
    long now = nanoTime.getAsLong();
    Iterator<Left> oldest = byStream.values().iterator();
    while (oldest.hasNext()
        && (now - oldest.next().nanos() > keepNanos || byStream.size() >= MAX_STREAMS)) {
      oldest.remove();
    }
    byStream.put(streamId, new Left(term, now));
  }

  /** Must be called at each recovery, so that no actor gets a term that another one has ended. */
  public synchronized @Nullable Term take(String streamId) {
    Left left = byStream.remove(streamId);
    return left == null ? null : left.term();
  }
}
