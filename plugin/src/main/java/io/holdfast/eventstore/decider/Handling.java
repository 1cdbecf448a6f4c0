// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static io.holdfast.internal.errors.Invariant.AT_MOST_ONCE;
import static io.holdfast.internal.errors.Invariant.TRUE_ANSWERS;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes one {@link Group} of commands through read, decide and append, and repeats that after a
 * conflict. Only one step runs at a time, and starts the next one, so the fields need no lock.
 *
 * <ol>
 *   <li>The cache has the state at version 4, but another node has appended event 5.
 *   <li>The group decides, and appends at version 4. The conflict makes it read, and decide again.
 *       So does a decision without events, because no append has checked its state.
 *   <li>It loses again although it has just read, so it has a rival. It waits for the {@link
 *       StreamLock} of each stream, in the order of their ids, and starts over.
 * </ol>
 *
 * <p>A transaction takes its locks first, because a late conflict aborts it, and each stream that
 * it has written must then be claimed again.
 *
 * <p>Several streams are read at different moments, so their states may never have existed
 * together. An append notices this, because it checks all streams at one moment. A decision without
 * an append counts only after a read that has found nothing new in any stream: when that read
 * began, all states existed together.
 */
final class Handling {
  private static final Backoff BACKOFF = Backoff.ofMillis(10, 500);

  /** Whether the group's events may be stored. */
  private enum Phase {
    /** Nothing is stored. Only in this phase may the group read, decide and begin an append. */
    DECIDING,
    /**
     * An append is in flight, stored or of unknown outcome, so its commands must not be tried
     * again. Only a failure that has certainly stored nothing leads back.
     */
    MAY_BE_STORED,
    /** The caller has the result. No step follows. */
    ENDED
  }

  /** The source of the states on which the group decides. It only moves down this list. */
  private enum Basis {
    /** Nothing was read. The states may be outdated, so a conflict costs no attempt. */
    CACHE,
    /** The streams were read once. A change from now on shows that there is a rival. */
    FIRST_READ,
    /** The streams were read again, after a failed append or to check a decision without events. */
    REREAD
  }

  private final Group group;
  private final Collection<Folding<?, ?>> streams;
  private final List<String> commandIdTags; // On the events of earlier calls of the same commands.
  private final int maxAttempts;
  private final Map<String, StreamLock> locks;
  private final Consumer<Group.End> ended;

  private Phase phase = Phase.DECIDING;
  private Basis basis = Basis.CACHE;

  /** Counts towards {@link #maxAttempts}. Each read of the streams to their ends begins one. */
  private int attempts;

  /** Whether a read has shown that all states existed together, after the last command began. */
  private boolean isConsistent;

  /** The locks are sorted by stream id; the caller releases them. Calls {@code ended} once. */
  Handling(Group group, Map<String, StreamLock> locks, Consumer<Group.End> ended) {
    this.group = group;
    this.streams = group.streams.values();
    this.commandIdTags = group.tags();
    this.maxAttempts = group.first().maxAttempts();
    this.locks = locks;
    this.ended = ended;
  }

  /** Handles a command that passes no queue. */
  static void alone(Command<?> command) {
    withOwnLocks(
        new Group(List.of(command)),
        end -> {
          assert end.undecided().isEmpty() : "a single command rests on no other";
          end.replies().forEach(Runnable::run);
        });
  }

  /** Handles a group, and releases its locks before it calls {@code ended}. */
  static void withOwnLocks(Group group, Consumer<Group.End> ended) {
    Map<String, StreamLock> locks = new TreeMap<>();
    for (Command<?> command : group.commands) {
      for (String id : command.sources().keySet()) {
        // On a shared stream, the lock would hold up commands that are no rivals.
        if (command.source(id).foldsWholeStream()) {
          locks.put(id, new StreamLock(new Destination(command.view().store(), id)));
        }
      }
    }
    Consumer<Group.End> release = end -> locks.values().forEach(StreamLock::release);
    new Handling(group, locks, release.andThen(ended)).start();
  }

  /** Call this once. */
  void start() {
    if (group.first().isTransaction()) {
      ask(this::lock, locked -> begin(), this::fail);
    } else {
      begin();
    }
  }

  private CompletionStage<Void> lock() {
    return StreamLock.acquireAll(locks.values(), group.first().view().timeout());
  }

  private void begin() {
    ask(() -> Stages.all(streams, Folding::learnEra), learned -> beginWithCache(), this::fail);
  }

  private void beginWithCache() {
    boolean canUseCache = true;
    for (var stream : group.streams.entrySet()) {
      StreamLock lock = locks.get(stream.getKey());
      Folding<?, ?> folding = stream.getValue();
      folding.include(commandIdTags); // Its reads must also find the events of earlier calls.
      boolean tookCachedState = folding.recall();
      boolean lockSawNewerVersion = lock != null && lock.version() > folding.version();
      canUseCache &= tookCachedState && !lockSawNewerVersion;
    }
    if (canUseCache) {
      findEarlierCalls();
    } else {
      read();
    }
  }

  private void read() {
    assert phase == Phase.DECIDING
        : AT_MOST_ONCE.violated("a group reads only while nothing is stored", phase);
    basis = basis == Basis.CACHE ? Basis.FIRST_READ : Basis.REREAD;
    attempts++;
    ask(
        () -> Stages.all(streams, Folding::read),
        done -> {
          isConsistent = streams.size() == 1 || streams.stream().noneMatch(Folding::hasChanged);
          findEarlierCalls();
        },
        this::fail);
  }

  private void findEarlierCalls() {
    if (commandIdTags.isEmpty()) {
      decide();
    } else {
      ask(
          () -> Stages.all(streams, stream -> stream.findEarlierCalls(commandIdTags)),
          done -> decide(),
          this::fail);
    }
  }

  private void decide() {
    assert phase == Phase.DECIDING
        : AT_MOST_ONCE.violated("a group decides only while nothing is stored", phase);
    boolean hasEvents = group.decide();
    if (hasEvents) {
      phase = Phase.MAY_BE_STORED;
      ask(group::append, this::appended, this::appendFailed);
    } else if (isConsistent) {
      // The decisions count without an append.
      assert basis != Basis.CACHE
          : TRUE_ANSWERS.violated("a read or an append checks each decision", basis);
      ask(
          () -> Stages.all(streams, Folding::acknowledge),
          done -> end(group.stored(/* appended= */ Map.of())),
          this::fail);
    } else if (attempts > maxAttempts) {
      // Without an append, the next read checks an attempt. Each one has found a stream changed.
      Folding<?, ?> changed =
          streams.stream().filter(Folding::hasChanged).findFirst().orElseThrow();
      ConcurrencyException conflict = changed.change();
      fail(conflict.afterAttempts(maxAttempts));
    } else if (basis == Basis.REREAD) {
      readWithLocks(); // A stream has changed between two reads, so there is a rival.
    } else {
      read();
    }
  }

  private void appended(Map<String, AppendBatchResult> appended) {
    for (String streamId : group.streams.keySet()) {
      AppendBatchResult events = appended.get(streamId);
      if (events != null) {
        group.fold(streamId, events);
      }
    }
    end(group.stored(appended));
  }

  private void appendFailed(Throwable failure) {
    assert phase == Phase.MAY_BE_STORED : AT_MOST_ONCE.violated("an append ends once", phase);
    boolean isRejected = failure instanceof RejectedException;
    boolean isUnavailable = failure instanceof UnavailableException;
    if (isRejected || isUnavailable || failure instanceof ConcurrencyException) {
      phase = Phase.DECIDING;
    }
    boolean isEarlyConflict =
        failure instanceof ConcurrencyException && basis != Basis.REREAD && hasAttemptsLeft();
    if (group.first().isTransaction() && group.isShared() && !isEarlyConflict) {
      fail(failure); // A stream of just one transaction may be the cause.
    } else if (isRejected && !(failure instanceof StreamClosedException) && group.halve()) {
      decide(); // The batch was too large, or one of its commands is invalid.
    } else if (basis == Basis.CACHE && (isRejected || failure instanceof ConcurrencyException)) {
      read(); // The cached state may be outdated, so this attempt does not count.
    } else if (isRejected
        && basis == Basis.FIRST_READ
        && hasAttemptsLeft()
        && !streams.stream().allMatch(Folding::confirmSubjects)) {
      read(); // The append may have met an erasure that the state did not know.
    } else if (failure instanceof ConcurrencyException conflict) {
      retryAfterConflict(conflict);
    } else if (isUnavailable && !(failure instanceof OverloadedException) && group.isShared()) {
      fail(failure);
    } else {
      end(group.notStored(failure));
    }
  }

  private void retryAfterConflict(ConcurrencyException conflict) {
    if (!hasAttemptsLeft()) {
      end(group.notStored(conflict.afterAttempts(attempts)));
    } else if (holdsAllLocks()) {
      // There are no locks, or they have not kept the rival out, so back off.
      long pauseMillis = ThreadLocalRandom.current().nextLong(maxPauseMillis(attempts) + 1);
      ask(() -> Stages.after(Duration.ofMillis(pauseMillis)), done -> readWithLocks(), this::fail);
    } else {
      readWithLocks();
    }
  }

  private boolean hasAttemptsLeft() {
    return attempts < maxAttempts;
  }

  private boolean holdsAllLocks() {
    return locks.values().stream().allMatch(StreamLock::isLeased);
  }

  /** Locks expire. If none has, this keeps them: a rival that is not busy seldom asks for one. */
  private void readWithLocks() {
    if (holdsAllLocks()) {
      read();
    } else {
      ask(this::lock, locked -> read(), this::fail);
    }
  }

  /** The backoff is random up to this value, so that rivals do not collide again. */
  static long maxPauseMillis(int attempt) {
    return BACKOFF.after(attempt).toMillis();
  }

  private <T> void ask(
      Supplier<CompletionStage<T>> request, Consumer<T> next, Consumer<Throwable> failed) {
    BiConsumer<T, @Nullable Throwable> onAnswer =
        (answer, failure) -> {
          if (failure == null) {
            run(() -> next.accept(answer));
          } else {
            run(() -> failed.accept(Stages.unwrap(failure)));
          }
        };
    run(() -> request.get().whenComplete(onAnswer));
  }

  /** Runs a step, and fails the group if the step throws. */
  private void run(Runnable step) {
    try {
      step.run();
    } catch (Throwable thrown) {
      fail(thrown);
    }
  }

  private void fail(Throwable failure) {
    end(
        phase == Phase.MAY_BE_STORED
            ? group.notStored(failure)
            : Group.failed(group.commands, failure));
  }

  private void end(Group.End end) {
    if (phase != Phase.ENDED) {
      phase = Phase.ENDED;
      ended.accept(end);
    }
  }
}
