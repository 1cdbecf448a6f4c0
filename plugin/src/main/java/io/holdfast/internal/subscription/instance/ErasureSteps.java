// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.serialization.ErasureLog.Entry;
import io.holdfast.internal.serialization.ErasureLog.Mark;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.node.ErasureReport;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore.Commit;
import io.holdfast.internal.subscription.node.ProgressStore.Session;
import io.holdfast.internal.subscription.reading.Delivery;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls {@code onErased} in one instance for each <em>subject</em> (a person) whose key was
 * destroyed; see {@link ErasureHandling}. Each method is a part of one of its steps. A result of
 * false means that the instance must open its store again.
 *
 * <p>The <em>mark</em> is the erasure up to which all callbacks have succeeded. If one fails, that
 * erasure is the <em>obstacle</em>, and the mark stays before it. The callback still runs for the
 * later subjects, so that their data need not wait. It runs again when the mark reaches them. For
 * example, of the erasures 4–6, only 5 fails. The mark stays at 4. When a retry of 5 succeeds, 6
 * runs again.
 */
final class ErasureSteps {
  /** The most erasures of a step. It also ends after a poll interval, so that events go on. */
  private static final int MAX_OF_STEP = 200;

  private static final int MAX_ERASED_SUBJECTS = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(ErasureSteps.class);

  /** The last failure of the erasure after the mark. */
  private record Obstacle(Entry erasure, String error, int attempts, Moment at) {}

  private final LocalSubscription local;
  private final ErasureHandling erasures;
  private final Session session;
  private final ErasureReport report;
  private final UUID owner;

  /** The subjects that were erased while the feed was open. */
  private final Set<String> erasedSubjects = new HashSet<>();

  /** Later erasures that have failed, too. Each retry of the obstacle also retries one of them. */
  private final Deque<Entry> failed = new ArrayDeque<>();

  private volatile @Nullable Obstacle obstacle;

  /** The number of the last erasure that was tried; that of the mark if there is no obstacle. */
  private long lastTriedNr;

  private Mark mark = Mark.NONE;
  private Optional<Mark> reported = Optional.empty();

  ErasureSteps(
      LocalSubscription local,
      ErasureHandling erasures,
      Session session,
      int instance,
      UUID owner) {
    this.local = local;
    this.erasures = erasures;
    this.session = session;
    this.report = new ErasureReport(local.store(), local.name(), instance);
    this.owner = owner;
  }

  /** Finds the mark. Call it after the session is open, and before the feed is. */
  CompletionStage<Boolean> open(UUID generation) {
    return asOwner(
        () -> findMark(generation).thenCompose(found -> asOwner(() -> report(generation))));
  }

  /** Runs a step only as the instance's owner, so that a former one leaves the report alone. */
  private CompletionStage<Boolean> asOwner(Supplier<CompletionStage<Boolean>> step) {
    return ifInPlace(local.store().isOwner(local.name(), report.instance(), owner), step);
  }

  private CompletionStage<Void> findMark(UUID generation) {
    return report
        .take(generation, owner)
        .thenCompose(
            found -> {
              reported = found;
              return erasures.log().verified(session.erased().or(() -> found).orElse(Mark.NONE));
            })
        .thenAccept(
            verified -> {
              moveTo(verified);
              erasedSubjects.clear();
              erasures.forgetKeys().accept(any -> true); // Another node may have moved the mark.
            });
  }

  /** Whether one of these events was decrypted before an erasure that the mark has passed. */
  boolean hasOvertaken(List<Delivery> events) {
    return !erasedSubjects.isEmpty()
        && events.stream()
            .anyMatch(
                one ->
                    one instanceof Delivery.Given given
                        && ErasureHandling.isInClear(given.event().event())
                        && erasedSubjects.contains(given.event().event().subject()));
  }

  /** Takes the report back while the handler's database is away, because it may be restored. */
  CompletionStage<Boolean> retract(UUID generation) {
    moveTo(Mark.NONE);
    return !local.progress().storesOffsets() || reported.equals(Optional.of(mark))
        ? completedFuture(true)
        : asOwner(() -> report.take(generation, owner).thenCompose(taken -> report(generation)));
  }

  /** Names the erasure that holds the mark up. Thread-safe. */
  Optional<String> failure() {
    return Optional.ofNullable(obstacle).map(Obstacle::error);
  }

  /** Runs the callback for the erasures that are due. */
  CompletionStage<Boolean> follow(UUID generation, FeedOffset offset) {
    Moment began = local.clocks().now();
    CompletionStage<Boolean> followed =
        erasures
            .log()
            .last()
            .thenCompose(
                last ->
                    ifInPlace(
                        retryObstacle(offset), () -> followUpTo(offset, last, MAX_OF_STEP, began)));
    return ifInPlace(followed, () -> report(generation))
        // Opening again empties the set, which bounds its memory.
        .thenApply(isInPlace -> isInPlace && erasedSubjects.size() < MAX_ERASED_SUBJECTS);
  }

  private CompletionStage<Boolean> followUpTo(
      FeedOffset offset, long last, int left, Moment began) {
    Supplier<CompletionStage<Boolean>> rest =
        () ->
            left == 1 || isOver(local.settings().pollInterval(), began)
                ? completedFuture(true)
                : followUpTo(offset, last, left - 1, began);
    return erasures
        .log()
        .next(lastTriedNr, last)
        .thenCompose(
            next ->
                next.isEmpty()
                    ? completedFuture(true)
                    : ifInPlace(callBack(next.get(), obstacle == null, offset), rest));
  }

  private CompletionStage<Boolean> retryObstacle(FeedOffset offset) {
    Obstacle first = obstacle;
    if (first == null || !isOver(local.settings().backoff(first.attempts()), first.at())) {
      return completedFuture(true);
    }
    return ifInPlace(
        callBack(first.erasure(), /* isNext= */ true, offset),
        () -> failed.isEmpty() ? completedFuture(true) : callBack(failed.remove(), false, offset));
  }

  private boolean isOver(Duration time, Moment since) {
    return local.clocks().remaining(time, since).isZero();
  }

  /** Runs the callback. Only the erasure that is next after the mark may move the mark. */
  private CompletionStage<Boolean> callBack(Entry erasure, boolean isNext, FeedOffset offset) {
    erasures.forgetKeys().accept(erasure.subject()::equals);
    erasedSubjects.add(erasure.subject());
    lastTriedNr = Math.max(lastTriedNr, erasure.mark().number());
    return session
        .erase(isNext ? erasure : new Entry(mark, erasure.subject()), offset)
        .thenApply(
            commit -> {
              if (commit instanceof Commit.Refused refused) {
                noteFailure(erasure, isNext, refused.error());
              } else if (isNext) {
                moveTo(erasure.mark());
              }
              return !(commit instanceof Commit.Displaced);
            });
  }

  private void moveTo(Mark next) {
    mark = next;
    lastTriedNr = next.number();
    obstacle = null;
    failed.clear();
  }

  private void noteFailure(Entry erasure, boolean isNext, String cause) {
    if (!isNext) {
      failed.add(erasure);
      return;
    }
    String error =
        FailureText.of(
            "onErased has failed for subject '%s': %s".formatted(erasure.subject(), cause));
    Obstacle before = obstacle;
    obstacle =
        new Obstacle(
            erasure, error, before == null ? 1 : before.attempts() + 1, local.clocks().now());
    LOG.warn(
        "Instance {} of subscription '{}' retries: {}", report.instance(), local.name(), error);
  }

  private static CompletionStage<Boolean> ifInPlace(
      CompletionStage<Boolean> first, Supplier<CompletionStage<Boolean>> next) {
    return first.thenCompose(isInPlace -> isInPlace ? next.get() : completedFuture(false));
  }

  private CompletionStage<Boolean> report(UUID generation) {
    if (reported.equals(Optional.of(mark))) {
      return completedFuture(true);
    }
    reported = Optional.empty();
    return report
        .write(generation, owner, mark, local.clocks().wall().instant())
        .thenApply(
            isOwner -> {
              reported = isOwner ? Optional.of(mark) : Optional.empty();
              return isOwner;
            });
  }
}
