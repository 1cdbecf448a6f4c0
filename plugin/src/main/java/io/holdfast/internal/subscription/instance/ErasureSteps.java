// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.serialization.ErasureLog.Cursor;
import io.holdfast.internal.serialization.ErasureLog.Entry;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.node.ErasureReport;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore.Commit;
import io.holdfast.internal.subscription.node.ProgressStore.Session;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls {@code onErased} in one instance for each <em>subject</em> (a person) whose key was
 * destroyed, and reports the progress in a row; see {@link ErasureHandling}. The instance's steps
 * call these methods. A result of false means that the instance must open its session again.
 *
 * <p>The cursor is the erasure up to which all callbacks have succeeded. If one fails, that erasure
 * is the obstacle, and the cursor stays before it. Later callbacks still run, so that their
 * subjects need not wait, and run again when the cursor reaches them. For example, of the erasures
 * 4–6, only 5 fails. The cursor stays at 4. When a retry of 5 succeeds, 6 runs again.
 *
 * <p>After a first start or a reset, the cursor may be years behind. New erasures then overtake the
 * old ones, and also run again when the cursor reaches them.
 */
final class ErasureSteps {
  /** The most erasures of a step. It also ends after a poll interval, so that events go on. */
  private static final int MAX_PER_STEP = 200;

  private static final int MAX_ERASED_SUBJECTS = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(ErasureSteps.class);

  /** The last failure of an erasure's callback. */
  private record Obstacle(Entry erasure, String error, int attempts, Moment at) {}

  private final LocalSubscription local;
  private final ErasureHandling erasures;
  private final Session session;
  private final ErasureReport reportRow;
  private final UUID owner;

  /** Where the instance may skip earlier erasures. After a rescale, others may have left data. */
  private final Optional<FeedOffset> emptyAt;

  /** Erased since the feed was opened. Their events may wait in decrypted form. */
  private final Set<String> erasedSubjects = new HashSet<>();

  /** Later erasures that have failed, too. Each retry of the obstacle also retries one of them. */
  private final Deque<Entry> laterFailures = new ArrayDeque<>();

  private volatile @Nullable Obstacle obstacle;

  /** The number of the last erasure that was tried; that of the cursor if there is no obstacle. */
  private long lastTriedNr;

  /** The number after which erasures are new, and have not overtaken the old ones yet. */
  private long lastOldNr = Long.MAX_VALUE;

  /** Erasures that have overtaken, and failed. Each step retries the first one if it is due. */
  private final Deque<Obstacle> failedAhead = new ConcurrentLinkedDeque<>();

  private Cursor cursor = Cursor.NONE;
  private Optional<Cursor> reported = Optional.empty();

  ErasureSteps(
      LocalSubscription local,
      ErasureHandling erasures,
      Session session,
      Subscription definition,
      int instance,
      UUID owner) {
    this.local = local;
    this.erasures = erasures;
    this.session = session;
    this.reportRow = new ErasureReport(local.store(), local.name(), instance);
    this.owner = owner;
    this.emptyAt =
        erasures.skipsEarlier() && definition.firstInstances() == 0
            ? Optional.of(definition.beginningOf(instance))
            : Optional.empty();
  }

  /** Finds the cursor. Call it after the session is open, and before the feed is. */
  CompletionStage<Boolean> open(UUID generation, FeedOffset offset) {
    return asOwner(() ->
        ifTrue(findCursor(generation, offset), () -> asOwner(() -> reportCursor(generation))));
  }

  /** Reads first who owns the instance now, so that a former owner leaves the report alone. */
  private CompletionStage<Boolean> asOwner(Supplier<CompletionStage<Boolean>> step) {
    return ifTrue(local.store().isOwner(local.name(), reportRow.instance(), owner), step);
  }

  private CompletionStage<Boolean> findCursor(UUID generation, FeedOffset offset) {
    return reportRow
        .take(generation, owner) // Reads the reported cursor, and shuts former owners out.
        .thenCompose(found -> {
          reported = found;
          Cursor stored = session.erased().or(() -> found).orElse(Cursor.NONE);
          // An instance reports before its first event, so without a report it has had none.
          boolean isFirstStart = found.isEmpty() && stored.equals(Cursor.NONE);
          // A cursor whose entry a restore has lost is verified as NONE.
          return isFirstStart && emptyAt.equals(Optional.of(offset))
              ? erasures.log().end().thenCompose(end -> skipTo(end, offset))
              : erasures.log().verified(stored).thenAccept(this::beginAt).thenApply(done -> true);
        });
  }

  private CompletionStage<Boolean> skipTo(Cursor end, FeedOffset offset) {
    return session
        .skipErasures(end, offset)
        .thenApply(commit -> {
          if (commit instanceof Commit.Refused refused) {
            throw new CompletionException(refused.cause());
          }
          beginAt(end);
          return !(commit instanceof Commit.Displaced);
        });
  }

  private void beginAt(Cursor found) {
    setCursor(found);
    erasedSubjects.clear();
    // Empty the cache of keys, because this instance has not dropped those before the cursor.
    erasures.forgetKeys().accept(anySubject -> true);
  }

  /** Whether an event was decrypted before its erasure. Handling it would write the data back. */
  boolean hasOvertaken(List<Delivery> events) {
    return !erasedSubjects.isEmpty() && events.stream().anyMatch(this::isErasedButInClear);
  }

  private boolean isErasedButInClear(Delivery delivery) {
    return delivery instanceof Delivery.Given given
        && ErasureHandling.isInClear(given.event().event())
        && erasedSubjects.contains(given.event().event().subject());
  }

  /** Reports "no cursor" when the session cannot open: a restore may be undoing the callbacks. */
  CompletionStage<Boolean> retract(UUID generation) {
    setCursor(Cursor.NONE);
    return !local.progress().storesOffsets() || reported.equals(Optional.of(cursor))
        ? completedFuture(true)
        : asOwner(() ->
            reportRow
                .take(generation, owner)
                .thenCompose(taken ->
                    taken.isEmpty() && emptyAt.isPresent()
                        ? completedFuture(true) // The first start is still to come.
                        : reportCursor(generation)));
  }

  /** Names the erasure that holds the cursor up. Thread-safe. */
  Optional<String> failure() {
    return Optional.ofNullable(obstacle)
        .or(() -> Optional.ofNullable(failedAhead.peek()))
        .map(Obstacle::error);
  }

  /** Retries the obstacle if that is due, runs the untried erasures, and reports the cursor. */
  CompletionStage<Boolean> follow(UUID generation, FeedOffset offset) {
    Moment began = local.clocks().now();
    CompletionStage<Long> lastNr = erasures.log().last();
    CompletionStage<Boolean> followed =
        lastNr.thenCompose(last -> {
          if (lastOldNr > last) { // The latest erasures may have come during a restart.
            lastOldNr = last - MAX_PER_STEP;
          }
          if (lastOldNr - lastTriedNr <= MAX_PER_STEP) {
            lastOldNr = last;
          }
          return ifTrue(
              ifTrue(retryObstacle(offset), () -> retryAhead(offset)),
              () -> runUntried(offset, last, MAX_PER_STEP, began));
        });
    return ifTrue(followed, () -> reportCursor(generation))
        // Opening again empties the set, which bounds its memory.
        .thenApply(goesOn -> goesOn && erasedSubjects.size() < MAX_ERASED_SUBJECTS);
  }

  private CompletionStage<Boolean> runUntried(
      FeedOffset offset, long last, int quota, Moment began) {
    boolean overtakes = lastOldNr < last;
    CompletionStage<Optional<Entry>> untried =
        erasures.log().next(overtakes ? lastOldNr : lastTriedNr, last);
    return untried.thenCompose(next -> {
      if (next.isEmpty()) {
        lastOldNr = last;
        return completedFuture(true);
      }
      return ifTrue(
          overtakes
              ? overtake(next.get(), 1, offset)
              : runCallback(next.get(), /* movesCursor= */ obstacle == null, offset),
          () ->
              quota == 1 || isOver(local.settings().pollInterval(), began)
                  ? completedFuture(true)
                  : runUntried(offset, last, quota - 1, began));
    });
  }

  private CompletionStage<Boolean> overtake(Entry erasure, int attempt, FeedOffset offset) {
    return erase(new Entry(cursor, erasure.subject()), offset)
        .thenApply(commit -> {
          if (commit instanceof Commit.Displaced) {
            return false;
          }
          lastOldNr = Math.max(lastOldNr, erasure.cursor().number());
          failedAhead.removeIf(failed -> failed.erasure().equals(erasure));
          if (commit instanceof Commit.Refused refused) {
            failedAhead.add(logFailure(erasure, refused.error(), attempt));
          }
          return true;
        });
  }

  private CompletionStage<Boolean> retryAhead(FeedOffset offset) {
    failedAhead.removeIf(failed -> failed.erasure().cursor().number() <= lastTriedNr);
    Obstacle first = failedAhead.peek();
    return first != null && isOver(local.settings().backoff(first.attempts()), first.at())
        ? overtake(first.erasure(), first.attempts() + 1, offset)
        : completedFuture(true);
  }

  private CompletionStage<Boolean> retryObstacle(FeedOffset offset) {
    Obstacle first = obstacle;
    if (first == null || !isOver(local.settings().backoff(first.attempts()), first.at())) {
      return completedFuture(true);
    }
    return ifTrue(
        runCallback(first.erasure(), /* movesCursor= */ true, offset),
        () ->
            laterFailures.isEmpty()
                ? completedFuture(true)
                : runCallback(laterFailures.remove(), /* movesCursor= */ false, offset));
  }

  private boolean isOver(Duration time, Moment since) {
    return local.clocks().remaining(time, since).isZero();
  }

  private CompletionStage<Boolean> runCallback(
      Entry erasure, boolean movesCursor, FeedOffset offset) {

    lastTriedNr = Math.max(lastTriedNr, erasure.cursor().number());
    // The session may store the entry's cursor, which must not pass the obstacle.
    Entry toStore = movesCursor ? erasure : new Entry(cursor, erasure.subject());
    return erase(toStore, offset)
        .thenApply(commit -> {
          if (commit instanceof Commit.Refused refused) {
            recordFailure(erasure, movesCursor, refused.error());
          } else if (movesCursor) {
            setCursor(erasure.cursor()); // If it was displaced, open() finds the true one.
          }
          return !(commit instanceof Commit.Displaced);
        });
  }

  private CompletionStage<Commit> erase(Entry toStore, FeedOffset offset) {
    erasures.forgetKeys().accept(toStore.subject()::equals);
    erasedSubjects.add(toStore.subject());
    return session.erase(toStore, offset);
  }

  private void setCursor(Cursor next) {
    cursor = next;
    lastTriedNr = next.number();
    obstacle = null;
    laterFailures.clear();
  }

  private void recordFailure(Entry erasure, boolean movesCursor, String cause) {
    if (!movesCursor) {
      laterFailures.add(erasure);
      return;
    }
    Obstacle before = obstacle;
    obstacle = logFailure(erasure, cause, before == null ? 1 : before.attempts() + 1);
  }

  private Obstacle logFailure(Entry erasure, String cause, int attempts) {
    String error =
        FailureText.of(
            "onErased has failed for subject '%s': %s".formatted(erasure.subject(), cause));

    LOG.warn(
        "Instance {} of subscription '{}' retries: {}", reportRow.instance(), local.name(), error);
    return new Obstacle(erasure, error, attempts, local.clocks().now());
  }

  private static CompletionStage<Boolean> ifTrue(
      CompletionStage<Boolean> first, Supplier<CompletionStage<Boolean>> next) {
    return first.thenCompose(goesOn -> goesOn ? next.get() : completedFuture(false));
  }

  private CompletionStage<Boolean> reportCursor(UUID generation) {
    if (reported.equals(Optional.of(cursor))) {
      return completedFuture(true);
    }
    reported = Optional.empty(); // If the write fails, the row's content is unknown.
    return reportRow
        .write(generation, owner, cursor, local.clocks().wall().instant())
        .thenApply(isOwner -> {
          reported = isOwner ? Optional.of(cursor) : Optional.empty();
          return isOwner;
        });
  }
}
