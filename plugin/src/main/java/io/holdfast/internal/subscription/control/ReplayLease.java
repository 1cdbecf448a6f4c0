// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.async.Retrying;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * The right to replay the parked events of a subscription, which one call in the cluster has at a
 * time. It is renewed while the call runs, and expires if its node dies. Thread-safe.
 */
final class ReplayLease {
  private static final Duration LIFETIME = Duration.ofSeconds(30);
  private static final Duration RENEWAL = Duration.ofSeconds(5);
  private static final Duration MAX_WAIT = LIFETIME.multipliedBy(2);
  private static final Backoff PAUSES = Backoff.ofMillis(100, 100);

  /** Conditional writes of several calls may fail because of each other. */
  private static final int MAX_FAILURES = 3;

  private final LocalSubscription local;
  private final UUID id = SubscriptionStore.newOwner();
  private final Clocks clocks;
  private final Moment began;

  /** When the last request was sent that has confirmed the lease. */
  private volatile Moment confirmed;

  private volatile boolean mustStop;

  private ReplayLease(LocalSubscription local) {
    this.local = local;
    this.clocks = local.clocks();
    this.began = clocks.now();
    this.confirmed = began;
  }

  /** Runs a replay with the lease. The node's shutdown tells it to stop, and waits for it. */
  static <T> CompletionStage<T> during(
      LocalSubscription local, Function<ReplayLease, CompletionStage<T>> replay) {
    ReplayLease lease = new ReplayLease(local);
    Runnable stop = () -> lease.mustStop = true;
    if (!local.begin(stop)) {
      return failedFuture(lease.nodeStopping());
    }
    return lease
        .acquire()
        .thenCompose(held -> lease.runAndRelease(replay))
        .whenComplete((result, failure) -> local.end(stop));
  }

  private CompletionStage<Boolean> takeOrRenew(@Nullable UUID expectedHolder) {
    Moment sent = clocks.now();
    return local
        .store()
        .lease(local.name(), expectedHolder, id, LIFETIME)
        .thenApply(isHeld -> {
          if (isHeld) {
            confirmed = sent;
          }
          return isHeld;
        });
  }

  private CompletionStage<Void> acquire() {
    Retrying retrying = new Retrying(clocks, PAUSES);
    Supplier<CompletionStage<Boolean>> takeIfFree = () -> takeOrRenew(/* expectedHolder= */ null);
    return new Polling(clocks, PAUSES, MAX_WAIT, /* executor= */ Runnable::run)
        .<Boolean>until(
            began,
            () -> retrying.run(takeIfFree, (count, cause) -> count <= MAX_FAILURES && !mustStop),
            isHeld -> isHeld || mustStop) // After MAX_WAIT, it gives the last result.
        .exceptionally(failure -> {
          Throwable cause = Stages.unwrap(failure);
          throw SubscriptionFailures.of(local.name(), cause, /* isChange= */ false);
        })
        .thenAccept(isHeld -> {
          if (!isHeld) {
            throw mustStop
                ? nodeStopping()
                : unavailable(
                    "another replay has been running for more than %s s; try again later"
                        .formatted(MAX_WAIT.toSeconds()));
          }
        });
  }

  private <T> CompletionStage<T> runAndRelease(Function<ReplayLease, CompletionStage<T>> replay) {
    // Never on the caller's thread.
    CompletableFuture<T> result =
        clocks.pause(Duration.ZERO).thenCompose(passed -> replay.apply(this)).toCompletableFuture();
    renewUntil(result);
    return result
        .handle((value, failure) -> Done.getInstance())
        .thenCompose(ended -> local.store().lease(local.name(), id, /* next= */ null, LIFETIME))
        // If the release fails, the lease expires by itself.
        .exceptionally(failure -> false)
        .thenCompose(released -> result);
  }

  private void renewUntil(CompletableFuture<?> replay) {
    clocks
        .pause(RENEWAL)
        .thenRun(() -> {
          if (!replay.isDone() && !local.node().hasEnded().getAsBoolean()) {
            takeOrRenew(id).whenComplete((isHeld, failure) -> renewUntil(replay));
          }
        });
  }

  /** Throws an {@link UnavailableException} if the node stops, or the lease is about to expire. */
  void check() {
    if (mustStop) {
      throw nodeStopping();
    } else if (clocks.remaining(LIFETIME.minus(RENEWAL), confirmed).isZero()) {
      throw unavailable("the replay could not renew its lease in Cassandra; try again");
    }
  }

  private UnavailableException nodeStopping() {
    return unavailable("this node is stopping; replay the remaining events on another one");
  }

  UnavailableException unavailable(String reason) {
    return new UnavailableException(
        SubscriptionFailures.ALL_STREAMS, "subscription '%s': %s".formatted(local.name(), reason));
  }
}
