// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.internal.Stages;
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

/**
 * Removes data that a handler without transactions has written after its subject's erasure. For
 * example, a call begins, the erasure's callback runs, and then the call writes. That can happen to
 * a replay, a former owner, or a call that was given up. So after each call, the callback runs
 * again for its erased subjects. Events that are not in clear count, too: a node may have died
 * after handling them in clear. Thread-safe.
 */
final class LateEffects {
  private final LocalSubscription local;
  private final ErasureHandling erasures;

  /** The subjects whose check has failed. Their instance may never run here again. */
  private final Set<String> retried = ConcurrentHashMap.newKeySet();

  LateEffects(LocalSubscription local, ErasureHandling erasures) {
    this.local = local;
    this.erasures = erasures;
  }

  /** Like {@code EventHandling#handle}. The checks do not count towards the handler's timeout. */
  CompletionStage<?> handle(Turn turn, List<FeedEvent> events) {
    Queue<CompletableFuture<?>> checks = new ConcurrentLinkedQueue<>();
    FeedBatchHandler checked =
        given -> {
          CompletableFuture<Object> call = new CompletableFuture<>();
          HandlerCalls.callHere(() -> local.handling().handler().handle(given), call);
          return call.whenComplete(
              (done, failure) ->
                  given.stream()
                      .map(event -> event.event().subject())
                      .filter(Objects::nonNull)
                      .distinct()
                      .forEach(subject -> checks.add(check(subject).toCompletableFuture())));
        };
    CompletionStage<?> handled = local.handling().handle(turn, events, checked);
    return handled
        .handle((done, failure) -> checks.toArray(CompletableFuture<?>[]::new))
        .thenCompose(CompletableFuture::allOf)
        .thenCompose(done -> handled);
  }

  private CompletionStage<Object> check(String subject) {
    return erasures
        .log()
        .isErased(subject)
        .thenCompose(isErased -> isErased ? callBack(subject) : completedFuture(subject))
        .exceptionally(
            failure -> {
              retryLater(subject);
              throw new OutageException(
                  "onErased could not follow it: " + FailureText.of(Stages.unwrap(failure)), null);
            });
  }

  private CompletionStage<Object> callBack(String subject) {
    return local.handling().erase(Turn.NONE, subject, Optional.empty());
  }

  private void retryLater(String subject) {
    if (!local.isClosed() && retried.add(subject)) {
      local
          .clocks()
          .pause(local.settings().heartbeatInterval())
          .thenRun(() -> retried.remove(subject))
          .thenCompose(due -> check(subject));
    }
  }
}
