// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import io.holdfast.internal.subscription.handler.HandlerCalls.Turn;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.internal.subscription.node.LocalSubscription;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Removes data that a handler without transactions has written after its subject's erasure. For
 * example, a call begins, {@code onErased} runs, and then the call writes. That can happen to a
 * replay, a former owner, or a call that was given up. So each call ends with a check, which
 * repeats {@code onErased} for its erased subjects. This includes events that arrive erased:
 * another node may have handled them earlier, and died before its check. Thread-safe.
 */
final class LateEffects {
  private final LocalSubscription local;
  private final ErasureHandling erasures;

  /** Failed checks are retried here, because their instance may never run on this node again. */
  private final Set<String> subjectsToRetry = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean isRetrying = new AtomicBoolean();

  LateEffects(LocalSubscription local, ErasureHandling erasures) {
    this.local = local;
    this.erasures = erasures;
  }

  /** Calls the handler, and then waits for the checks, which do not count towards its timeout. */
  CompletionStage<?> handle(Turn turn, List<FeedEvent> events) {
    Queue<CompletableFuture<?>> checks = new ConcurrentLinkedQueue<>();
    FeedBatchHandler withChecks = given -> callThenCheck(given, checks);
    CompletionStage<?> resultOrTimeout = local.handling().handle(turn, events, withChecks);
    return resultOrTimeout
        .handle((done, failure) -> checks.toArray(CompletableFuture<?>[]::new))
        .thenCompose(CompletableFuture::allOf)
        .thenCompose(done -> resultOrTimeout);
  }

  /** The checks begin when the call really ends, even if it was given up long before. */
  private CompletionStage<Object> callThenCheck(
      List<FeedEvent> events, Queue<CompletableFuture<?>> checks) {
    CompletableFuture<Object> result = new CompletableFuture<>();
    HandlerCalls.callHere(() -> local.handling().handler().handle(events), result);
    return result.whenComplete((done, failure) -> beginChecks(events, checks));
  }

  private void beginChecks(List<FeedEvent> events, Queue<CompletableFuture<?>> checks) {
    List<String> subjects =
        events.stream()
            .map(event -> event.event().subject())
            .filter(Objects::nonNull)
            .distinct()
            .toList();
    var _ = checkInTurn(subjects, checks::add);
  }

  /**
   * Reads all keys at once, but runs one callback at a time. A turn also ends after a heartbeat
   * interval, so a callback that hangs stops no other. Completes after the last turn.
   */
  private CompletionStage<?> checkInTurn(
      List<String> subjects, Consumer<CompletableFuture<?>> results) {
    CompletableFuture<Boolean> previous = completedFuture(true);
    for (String subject : subjects) {
      CompletionStage<Boolean> isErased = erasures.log().isErased(subject);
      CompletableFuture<Object> checked = previous.thenCompose(over -> check(subject, isErased));
      results.accept(checked);
      previous = previous.thenCompose(over -> endOfTurn(checked));
    }
    return previous;
  }

  private CompletionStage<Boolean> endOfTurn(CompletableFuture<?> check) {
    CompletableFuture<Boolean> over = check.handle((done, failure) -> true);
    local.clocks().onTimeout(over, local.settings().heartbeatInterval(), () -> over.complete(true));
    return over;
  }

  private CompletionStage<Object> check(String subject, CompletionStage<Boolean> read) {
    return read.thenCompose(isErased -> isErased ? callOnErased(subject) : completedFuture(subject))
        .exceptionally(failure -> {
          retryLater(subject);
          throw new OutageException(
              "onErased could not follow it: " + FailureText.of(Stages.unwrap(failure)), null);
        });
  }

  private CompletionStage<Object> callOnErased(String subject) {
    return local.handling().erase(Turn.NONE, subject, Optional.empty()); // waits for no other call
  }

  private void retryLater(String subject) {
    subjectsToRetry.add(subject);
    scheduleRetries();
  }

  /** One round of retries runs at a time. */
  private void scheduleRetries() {
    if (!local.isClosed() && !subjectsToRetry.isEmpty() && isRetrying.compareAndSet(false, true)) {
      local
          .clocks()
          .pause(local.settings().heartbeatInterval())
          .thenCompose(due -> {
            List<String> subjects = List.copyOf(subjectsToRetry);
            subjects.forEach(subjectsToRetry::remove);
            return checkInTurn(subjects, result -> {});
          })
          .whenComplete((done, failure) -> {
            isRetrying.set(false);
            scheduleRetries();
          });
    }
  }
}
