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
 * Lets a stream's new actor accept the tickets that its evicted predecessor on this node issued.
 * Thread-safe.
 *
 * <p>An actor executes a write only if the write's ticket names the actor's current <em>term</em>,
 * and a new actor normally begins a new term. On a node that is short of memory, that could
 * livelock:
 *
 * <ol>
 *   <li>The actor gives a caller on another node a ticket of term 7, and is evicted.
 *   <li>The caller sends its append with that ticket, which starts an actor with a new term.
 *   <li>That actor returns the append with another ticket, is evicted, and so on.
 * </ol>
 *
 * <p>So an actor leaves its term here when it stops, and the next one takes it over.
 */
public final class InheritedTerms {
  /** A term, and the epoch (period of ownership) in which it was valid. */
  public record Term(long epoch, long term) {}

  private record Left(Term term, long nanos) {}

  /** An entry takes about 130 bytes, plus the stream's id. */
  private static final int MAX_STREAMS = HeapShare.of(50_000);

  /** The oldest comes first. */
  @GuardedBy("this")
  private final Map<String, Left> byStream = new LinkedHashMap<>();

  private final long keepNanos;
  private final LongSupplier nanoTime;

  /** {@code keep} is the longest time that a caller waits. Forgetting a term earlier is safe. */
  public InheritedTerms(Duration keep, LongSupplier nanoTime) {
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

  /**
   * Removes the term. Call it at each recovery, so that no actor inherits a term that has ended.
   */
  public synchronized @Nullable Term take(String streamId) {
    Left left = byStream.remove(streamId);
    return left == null ? null : left.term();
  }
}
