// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.memory.HeapShare;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes a term from an evicted actor to the stream's next actor on this node. A <em>term</em> is
 * the period in which an actor accepts the same ticket; see {@link Admission}. Thread-safe. Without
 * this class, a node that is short of memory could make no progress:
 *
 * <ol>
 *   <li>The actor gives a caller on another node a ticket of term 7, and is evicted.
 *   <li>The caller sends its append with that ticket, which starts an actor with a new term.
 *   <li>That actor returns the append with another ticket, is evicted, and so on.
 * </ol>
 */
public final class OpenTerms {
  /** A term, and the epoch of the ownership in which it lies. */
  public record Term(long epoch, long term) {}

  private record Left(Term term, long nanos) {}

  /** Each takes some 130 bytes besides its id. */
  private static final int MAX_STREAMS = HeapShare.of(50_000);

  /** The oldest comes first. */
  @GuardedBy("this")
  private final Map<String, Left> byStream = new LinkedHashMap<>();

  private final long keepNanos;
  private final LongSupplier nanoTime;

  /** Keeps terms for as long as a caller waits at most. Forgetting one earlier is safe. */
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
