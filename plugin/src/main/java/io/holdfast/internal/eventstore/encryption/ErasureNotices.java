// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.encryption;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.serialization.ErasureLog;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The erasures of which a store has recently learned: from its own calls, from a read of a key, or
 * from the {@link ErasureLog}. A notice gets its number after the key has left the cache. So data
 * that is read after a call of {@link #count} needs only the later notices. Thread-safe.
 *
 * <p>Notices make an erasure take effect early, but may be missing: the log may be unreadable, and
 * early releases do not write it. Only the rows of the keys prove that nobody is erased.
 */
public final class ErasureNotices {
  private static final int MAX_NOTICES = 10_000;

  /** A poll skips older entries, so a node that was idle for long has little to read. */
  private static final int MAX_PER_POLL = 500;

  private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

  /** All stores share it, because a reader may not know yet which store is behind a wrapper. */
  private static final AtomicLong COUNT = new AtomicLong();

  private final ErasureLog log;
  private final Consumer<String> dropKey;

  @GuardedBy("this")
  private final NavigableMap<Long, String> subjectsByNr = new TreeMap<>();

  @GuardedBy("this")
  private long lastDroppedNr;

  private final AtomicBoolean isPolling = new AtomicBoolean();
  private volatile long polledNanos = System.nanoTime() - POLL_NANOS;

  /** The first poll only finds the end of the log. */
  private volatile long followedTo = Long.MAX_VALUE;

  ErasureNotices(ErasureLog log, Consumer<String> dropKey) {
    this.log = log;
    this.dropKey = dropKey;
  }

  /** The number of the latest notice. */
  public static long count() {
    return COUNT.get();
  }

  synchronized void add(String subject) {
    subjectsByNr.put(COUNT.incrementAndGet(), subject);
    if (subjectsByNr.size() > MAX_NOTICES) {
      lastDroppedNr = subjectsByNr.pollFirstEntry().getKey();
    }
  }

  /** Whether a notice after this number may name one of the subjects. */
  synchronized boolean mayConcern(Set<String> subjects, long afterNr) {
    return afterNr < lastDroppedNr
        || subjectsByNr.tailMap(afterNr, false).values().stream().anyMatch(subjects::contains);
  }

  /** Reads the log's new entries in the background. After a failure, the next poll tries again. */
  void pollIfDue() {
    if (System.nanoTime() - polledNanos >= POLL_NANOS && isPolling.compareAndSet(false, true)) {
      var _ =
          completedFuture(log) // If the store throws, the stage fails.
              .thenCompose(ErasureLog::last)
              .thenCompose(this::followTo)
              .whenComplete((done, failure) -> {
                polledNanos = System.nanoTime();
                isPolling.set(false);
              });
    }
  }

  private CompletionStage<Void> followTo(long last) {
    return log.entries(Math.max(followedTo, last - MAX_PER_POLL), last)
        .thenAccept(entries -> {
          entries.stream().map(ErasureLog.Entry::subject).forEach(dropKey.andThen(this::add));
          followedTo = last;
        });
  }
}
