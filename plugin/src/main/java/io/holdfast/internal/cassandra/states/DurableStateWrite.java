// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.states;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.states.DurableStatesTable.Stored;
import io.holdfast.internal.cassandra.table.ChecksumIds;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.writerlog.LogEntry;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The write of one revision of a durable state. It is first logged for readers of changes, and then
 * stored with a conditional write. Both steps are retried until the timeout.
 *
 * <p>Suppose that an attempt to store revision 5 gets no answer. Each revision is stored once,
 * together with the id of its write. So the row that the retry finds tells the outcome:
 *
 * <ul>
 *   <li>5 with this write's id: success.
 *   <li>5 with another id: a conflict. The first attempt cannot take effect any more.
 *   <li>4, and the retry is not applied: never stored. A reader of changes has found the write in
 *       the log, and has refused it to make its outcome certain.
 *   <li>6: unknown, because nothing shows who stored 5.
 * </ul>
 *
 * <p>The log comes first because entry and state are in two partitions, and a crash between them
 * must not hide a change.
 */
public final class DurableStateWrite {
  /** The log of this node's writes. */
  public interface WriteLog {
    /** Logs a write, then makes it, and returns its result. Fails if it cannot be logged. */
    CompletionStage<OptionalLong> log(
        LogEntry entry, Supplier<CompletionStage<OptionalLong>> write);
  }

  private final UUID id;
  private final DurableStateRow row;
  private final Function<UUID, CompletionStage<Stored>> storeOnce;
  private final BooleanSupplier ended;
  private final Clocks clocks;
  private final Duration timeout;
  private final Moment began;

  /**
   * @param storeOnce tries to store the row once, with the given id; tells what is stored then
   * @param ended whether no attempt can succeed any more
   * @param timeout after which the write is not retried
   */
  public DurableStateWrite(
      DurableStateRow row,
      Function<UUID, CompletionStage<Stored>> storeOnce,
      BooleanSupplier ended,
      Clocks clocks,
      Duration timeout) {
    this.id = ChecksumIds.writeId(row.checksum()); // Random, but reads find the checksum in it.
    this.row = row;
    this.storeOnce = storeOnce;
    this.ended = ended;
    this.clocks = clocks;
    this.timeout = timeout;
    this.began = clocks.now();
  }

  private LogEntry logEntry() {
    return LogEntry.ofState(
        row.persistenceId(),
        row.revision(),
        DurableStatesTable.numberOf(id), // A reader refuses the write by this number.
        /* tags= */ row.state() == null ? Set.of() : Set.of(row.tag()));
  }

  /** Empty if stored; otherwise the latest revision, with which it conflicts. Call it once. */
  public CompletionStage<OptionalLong> run(WriteLog log) {
    return logAndStore(log, /* attempts= */ 1);
  }

  private CompletionStage<OptionalLong> logAndStore(WriteLog log, int attempts) {
    // The start of the write or the failure of the log sets this flag, whichever comes first. So
    // a write never begins after its caller was told that nothing is stored.
    AtomicBoolean isBegunOrGivenUp = new AtomicBoolean();
    Supplier<CompletionStage<OptionalLong>> storeUnlessGivenUp =
        () ->
            isBegunOrGivenUp.compareAndSet(false, true)
                ? store(/* inDoubt= */ false, /* attempts= */ 1)
                : failedFuture(new StorageException("the write was given up", Effect.NONE));
    return log.log(logEntry(), storeUnlessGivenUp)
        .exceptionallyCompose(failure ->
            isBegunOrGivenUp.compareAndSet(false, true)
                ? logAgain(log, Stages.unwrap(failure), attempts)
                : failedFuture(Stages.unwrap(failure)));
  }

  /** Nothing is stored yet. If Cassandra gave no answer to the log, it is asked again. */
  private CompletionStage<OptionalLong> logAgain(WriteLog log, Throwable failure, int attempts) {
    Duration backoff = Backoff.OF_WRITES.jittered(attempts);
    return !isLostAnswer(failure) || mustGiveUpBefore(backoff)
        ? failedFuture(StorageException.withoutEffect(failure))
        : clocks.pause(backoff).thenCompose(passed -> logAndStore(log, attempts + 1));
  }

  /** Asks the innermost cause, because the log wraps each failure in "nothing is stored". */
  private static boolean isLostAnswer(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() instanceof StorageException cause) {
      root = cause;
    }
    return root instanceof StorageException known && known.effect() != Effect.NONE;
  }

  private boolean mustGiveUpBefore(Duration backoff) {
    return ended.getAsBoolean() || clocks.remaining(timeout, began).compareTo(backoff) <= 0;
  }

  /** The write is {@code inDoubt} if an earlier attempt may be stored, now or later. */
  private CompletionStage<OptionalLong> store(boolean inDoubt, int attempts) {
    return storeOnce
        .apply(id)
        .handle((stored, failure) ->
            failure == null
                ? outcome(stored, inDoubt || stored.wasRepeated())
                : retryIfInDoubt(Stages.unwrap(failure), inDoubt, attempts))
        .thenCompose(outcome -> outcome);
  }

  /** Empty if this write is stored; otherwise the stored revision with which it conflicts. */
  private CompletionStage<OptionalLong> outcome(Stored stored, boolean inDoubt) {
    if (id.equals(stored.writeId())) {
      return completedFuture(OptionalLong.empty());
    } else if (stored.revision() == row.revision() - 1) {
      return failedFuture(
          new StorageException(
              "revision %s of the state of '%s' is not stored: the write took so long that a reader of changes has refused it. Try again"
                  .formatted(row.revision(), row.persistenceId()),
              Effect.NONE));
    } else if (inDoubt && stored.revision() != row.revision()) {
      String reason =
          "an attempt got no answer, and now revision %s is stored".formatted(stored.revision());
      return failedFuture(unknown(reason, /* cause= */ null));
    }
    return completedFuture(OptionalLong.of(stored.revision()));
  }

  private CompletionStage<OptionalLong> retryIfInDoubt(
      Throwable failure, boolean wasInDoubt, int attempts) {
    if (!(failure instanceof StorageException known)
        || (known.effect() == Effect.NONE && !wasInDoubt)) {
      return failedFuture(failure);
    }
    Duration backoff = Backoff.OF_WRITES.jittered(attempts);
    return mustGiveUpBefore(backoff)
        ? failedFuture(unknown(String.valueOf(known.getMessage()), known))
        : clocks.pause(backoff).thenCompose(passed -> store(/* inDoubt= */ true, attempts + 1));
  }

  private StorageException unknown(String reason, @Nullable Throwable cause) {
    return new StorageException(
        "it is unknown whether revision %s of the state of '%s' was stored: %s"
            .formatted(row.revision(), row.persistenceId(), reason),
        Effect.UNKNOWN,
        cause);
  }
}
