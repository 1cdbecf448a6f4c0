// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The bounds of the waits in a transaction. They decide only when it is tried again, never whether
 * an event takes effect.
 *
 * <p>{@link Database} picks the limits by the kind of transaction, and {@link Transaction} sets
 * them on the connection. Without a {@code handlerTimeout}, they are:
 *
 * <pre>
 * kind          work                            lock   answer   idle
 * bookkeeping   Holdfast's statements alone      5 s    30 s     30 s
 * batch         the handler gets new events      5 s    5 min    30 s
 * exclusive     a replay, or a rescaling        60 s    5 min    30 s
 * retry         a failed event is tried again   60 s    5 min    30 s
 * rebuild       the read model is emptied       60 s    1 h      30 s
 * </pre>
 *
 * @param lock how long a statement waits for a lock
 * @param answer how long the node waits for the server, unless the driver has a socket timeout
 * @param idle how long the server waits for a node that holds locks
 * @param readsCommitted whether the transaction needs "read committed", whatever its session has.
 *     It then sees all that was committed while it waited, and fails for no conflict of reads
 */
record WaitLimits(Duration lock, Duration answer, Duration idle, boolean readsCommitted) {
  private static final Duration LOCK = Duration.ofSeconds(5);
  private static final Duration IDLE = Duration.ofSeconds(30);

  /** For transactions without the application's code. */
  static WaitLimits ofBookkeeping(Optional<Duration> handlerTimeout) {
    WaitLimits batch = ofBatch(handlerTimeout);
    return new WaitLimits(
        batch.lock, Duration.ofSeconds(30), batch.idle, /* readsCommitted= */ true);
  }

  /** A lock fails before the handler's timeout, so that the status names the lock. */
  static WaitLimits ofBatch(Optional<Duration> handlerTimeout) {
    return new WaitLimits(
        handlerTimeout
            .map(timeout -> timeout.dividedBy(2))
            .filter(half -> half.compareTo(LOCK) < 0)
            .orElse(LOCK),
        longer(Duration.ofMinutes(5), handlerTimeout),
        longer(IDLE, handlerTimeout),
        /* readsCommitted= */ false);
  }

  /** For a transaction that locks all offsets, and so waits for the batches in flight. */
  static WaitLimits ofExclusive(Optional<Duration> handlerTimeout) {
    WaitLimits batch = ofBatch(handlerTimeout);
    return new WaitLimits(
        batch.idle.multipliedBy(2), batch.answer, batch.idle, /* readsCommitted= */ true);
  }

  /** A retry waits like an exclusive transaction, but at the isolation level of its session. */
  static WaitLimits ofRetry(Optional<Duration> handlerTimeout) {
    WaitLimits exclusive = ofExclusive(handlerTimeout);
    return new WaitLimits(
        exclusive.lock, exclusive.answer, exclusive.idle, /* readsCommitted= */ false);
  }

  /** A rebuild's statements empty whole tables, so their answers may take long. */
  static WaitLimits ofRebuild(Optional<Duration> handlerTimeout) {
    WaitLimits exclusive = ofExclusive(handlerTimeout);
    return new WaitLimits(
        exclusive.lock,
        longer(Duration.ofHours(1), handlerTimeout),
        exclusive.idle,
        /* readsCommitted= */ true);
  }

  WaitLimits withAnswerOfAtLeast(Duration limit) {
    return new WaitLimits(lock, longer(answer, Optional.of(limit)), idle, readsCommitted);
  }

  private static Duration longer(Duration usual, Optional<Duration> other) {
    Duration ceiling = Duration.ofDays(10); // Twice as much fits an int of milliseconds.
    return Stream.concat(Stream.of(usual), other.stream())
        .map(limit -> limit.compareTo(ceiling) < 0 ? limit : ceiling)
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Databases and drivers take 0 for "no limit". */
  static int millis(Duration limit) {
    return (int) Math.max(1, limit.toMillis());
  }

  static int seconds(Duration limit) {
    return (millis(limit) + 999) / 1_000;
  }
}
