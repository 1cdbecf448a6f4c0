// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.serialization.ErasureLog.Entry;
import io.holdfast.internal.serialization.ErasureLog.Mark;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.ErasureHandling;
import io.holdfast.internal.subscription.ErasureReport;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.ProgressStore.Commit;
import io.holdfast.internal.subscription.ProgressStore.Session;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Lets one instance follow the log of erasures; see {@link ErasureHandling}. Each method is a part
 * of one of its steps. A result of false means that the instance must open its store again.
 */
final class ErasureSteps {
  /** The most erasures of a step. It also ends after a poll interval, so that events go on. */
  private static final int MAX_OF_STEP = 200;

  private static final int MAX_DROPPED = 10_000;

  private final LocalSubscription local;
  private final ErasureHandling erasures;
  private final Session session;
  private final ErasureReport report;
  private final UUID owner;

  /** The subjects that were erased while the feed was open. */
  private final Set<String> dropped = new HashSet<>();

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

  /** A former owner must not take the report from its successor, or use it if it has done so. */
  private CompletionStage<Boolean> asOwner(Supplier<CompletionStage<Boolean>> step) {
    return local
        .store()
        .isOwner(local.name(), report.instance(), owner)
        .thenCompose(isOwner -> isOwner ? step.get() : completedFuture(false));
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
              mark = verified;
              dropped.clear();
              erasures.forgetKeys().accept(any -> true); // Another node may have moved the mark.
            });
  }

  /** Whether one of these events was decrypted before an erasure that the mark has passed. */
  boolean hasOvertaken(List<Delivery> events) {
    return !dropped.isEmpty()
        && events.stream()
            .anyMatch(
                one ->
                    one instanceof Delivery.Given given
                        && ErasureHandling.isInClear(given.event().event())
                        && dropped.contains(given.event().event().subject()));
  }

  /** Runs the callback for the erasures after the mark. */
  CompletionStage<Boolean> follow(UUID generation, FeedOffset offset) {
    Moment began = local.clocks().now();
    return erasures
        .log()
        .last()
        .thenCompose(last -> follow(offset, last, MAX_OF_STEP, began))
        .thenCompose(isInPlace -> isInPlace ? report(generation) : completedFuture(false))
        .thenApply(isInPlace -> isInPlace && dropped.size() < MAX_DROPPED);
  }

  private CompletionStage<Boolean> follow(FeedOffset offset, long last, int left, Moment began) {
    return erasures
        .log()
        .next(mark.number(), last)
        .thenCompose(
            next ->
                next.isEmpty()
                    ? completedFuture(true)
                    : pass(next.get(), offset)
                        .thenCompose(
                            isPassed ->
                                isPassed && left > 1 && hasTime(began)
                                    ? follow(offset, last, left - 1, began)
                                    : completedFuture(isPassed)));
  }

  private boolean hasTime(Moment began) {
    return !local.clocks().remaining(local.settings().pollInterval(), began).isZero();
  }

  private CompletionStage<Boolean> pass(Entry erasure, FeedOffset offset) {
    erasures.forgetKeys().accept(erasure.subject()::equals);
    dropped.add(erasure.subject());
    return session
        .erase(erasure, offset)
        .thenApply(
            commit -> {
              if (commit instanceof Commit.Refused refused) {
                throw new IllegalStateException(
                    "onErased has failed for subject '%s': %s"
                        .formatted(erasure.subject(), refused.error()));
              }
              mark = erasure.mark();
              return commit instanceof Commit.Committed;
            });
  }

  private CompletionStage<Boolean> report(UUID generation) {
    if (reported.equals(Optional.of(mark))) {
      return completedFuture(true);
    }
    reported = Optional.of(mark);
    return report.write(generation, owner, mark, local.clocks().wall().instant());
  }
}
