// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A node of the stored build, whose instances read the definition themselves. */
record TestHost(EventLoop loop, Duration pollInterval, Consumer<String> problems)
    implements InstanceHost {
  static ParkedStreams withoutReplays(InstanceStore store) {
    return new ParkedStreams(store, events -> new CompletableFuture<Void>(), event -> false);
  }

  @Override
  public CompletionStage<Optional<Subscription>> nextPoll() {
    CompletableFuture<Optional<Subscription>> polled = new CompletableFuture<>();
    loop.after(pollInterval, () -> polled.complete(Optional.empty()));
    return polled;
  }

  @Override
  public CompletionStage<?> confirm() {
    return completedFuture(true);
  }

  @Override
  public void stuck(String problem) {
    problems.accept(problem);
  }

  @Override
  public void failed() {}

  @Override
  public boolean isStopping() {
    return false;
  }
}
