// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.query.StreamReader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Fails the answers that have not come when the actor system ends. The timers that would otherwise
 * fail them end with the system. Thread-safe.
 */
final class SystemEnd implements StreamReader.End {
  /** For each missing answer, an action that fails it. */
  private final Set<Runnable> failActions = ConcurrentHashMap.newKeySet();

  private volatile boolean hasSystemEnded;

  /** Returns at once, and acts when the system has ended. */
  void await(ActorSystem<?> system, Runnable beforeAnswersFail) {
    system
        .getWhenTerminated()
        .whenCompleteAsync(
            (done, failure) -> {
              hasSystemEnded = true;
              beforeAnswersFail.run();
              failActions.forEach(Runnable::run);
            },
            SharedThreads.workers());
  }

  boolean hasCome() {
    return hasSystemEnded;
  }

  @Override
  public <T> CompletableFuture<T> guard(CompletableFuture<T> answer) {
    Runnable fail =
        () ->
            answer.completeExceptionally(
                new IllegalStateException("the actor system has ended before an answer came"));
    failActions.add(fail);
    if (hasSystemEnded) {
      fail.run();
    }
    return answer.whenComplete((done, failure) -> failActions.remove(fail));
  }
}
