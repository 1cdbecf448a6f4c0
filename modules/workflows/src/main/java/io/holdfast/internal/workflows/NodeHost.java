// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.common.WarningSummary;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/** The {@link Host} of a manager in an actor system. Thread-safe. */
final class NodeHost implements Host {
  private static final Duration OUTAGE_BACKOFF = Duration.ofSeconds(1);
  private static final Duration SENDING_TIME = Duration.ofMillis(100);
  private static final Duration ANSWERING_TIME = Duration.ofSeconds(1);
  private static final Duration TIME_PER_EVENT = Duration.ofMillis(2);
  private static final Duration HANDLED_TIMEOUT = Duration.ofSeconds(2);

  /** Deadlines that become due within this time share a call of {@link #awaitPassed}. */
  private static final Duration MIN_CHECK_INTERVAL = Duration.ofMillis(50);

  /** A timeout tells the cause. It then doubles, so that a constant lag does not stop deadlines. */
  private static final int MAX_TIMEOUT_DOUBLINGS = 16;

  /** Its handler may be called before its start has returned. */
  final CompletableFuture<DurableSubscription> subscription = new CompletableFuture<>();

  private final CompletableFuture<SubscriptionProbes> probes =
      subscription.thenApply(SubscriptionProbes::of);
  private final ActorSystem<?> system;
  private final EventStore store;
  private final String name;
  private final WarningSummary outages = new WarningSummary();
  private final AtomicInteger failedChecks = new AtomicInteger();
  private volatile CompletableFuture<?> nextCheck = completedFuture(true);
  private volatile boolean isStopped;

  NodeHost(ActorSystem<?> system, EventStore store, String name) {
    this.system = system;
    this.store = store;
    this.name = name;
  }

  void stop() {
    isStopped = true;
  }

  @Override
  public boolean isStopped() {
    return isStopped;
  }

  @Override
  public CompletionStage<FeedOffset> scan(FeedFilter filter, FeedOffset from, Visitor visitor) {
    record Visited(FeedOffset offset, boolean goesOn) {}
    return store
        .readAll(filter, from)
        .map(item ->
            new Visited(
                item.offset(),
                visitor.visit(
                    item.event().streamId(), item.event().version(), Optional.of(item.event()))))
        .takeWhile(Visited::goesOn, /* inclusive= */ true)
        .runFold(from, (before, item) -> item.offset(), system)
        .exceptionallyComposeAsync(
            failure -> {
              if (StageFailures.unwrap(failure) instanceof UnreadableEventException event
                  && event.offset().isPresent()) {
                return visitor.visit(event.streamId(), event.version(), Optional.empty())
                    ? scan(filter, event.offset().get(), visitor)
                    : completedFuture(event.offset().get());
              }
              return failedFuture(failure);
            },
            executor());
  }

  @Override
  public CompletionStage<List<UnhandledEvents>> unhandled() {
    return probes.thenCompose(SubscriptionProbes::unhandled);
  }

  @Override
  public CompletionStage<List<UnhandledEvents>> awaitPassed() {
    return nextCheck
        .thenCompose(due -> probes)
        .thenCompose(started -> {
          int doublings = Math.min(failedChecks.get(), MAX_TIMEOUT_DOUBLINGS);
          nextCheck = after(doublings == 0 ? MIN_CHECK_INTERVAL : OUTAGE_BACKOFF);
          return started.awaitPassed(Duration.ofSeconds(1L << doublings));
        })
        .whenComplete(
            (found, failure) -> failedChecks.updateAndGet(n -> failure == null ? 0 : n + 1));
  }

  @Override
  public CompletionStage<Boolean> isHandled(String streamId, long version) {
    return subscription
        .thenCompose(started -> started.awaitHandled(streamId, version, HANDLED_TIMEOUT))
        .handle((handled, failure) -> failure == null);
  }

  @Override
  public CompletionStage<Optional<DiscardMeaning>> discardMeaningOf(String streamId, long version) {
    return probes.thenCompose(started -> started.discardMeaningOf(streamId, version));
  }

  @Override
  public boolean firesDeadlines() {
    return !isStopped && probes.thenApply(started -> started.runsHere(0)).getNow(false);
  }

  @Override
  public <T> CompletionStage<T> throughOutages(
      Supplier<? extends CompletionStage<? extends T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    attempt(call, result);
    return result;
  }

  private <T> void attempt(
      Supplier<? extends CompletionStage<? extends T>> call, CompletableFuture<T> result) {
    var _ =
        StageFailures.<T>caught(call)
            .whenComplete((value, failure) -> {
              if (failure == null) {
                result.complete(value);
              } else if (isStopped || !StageFailures.isOutage(failure)) {
                result.completeExceptionally(failure);
              } else {
                outages.warn("Process manager '%s' retries a call".formatted(name), failure);
                delayed(OUTAGE_BACKOFF).execute(() -> attempt(call, result));
              }
            });
  }

  @Override
  public CompletableFuture<?> sendingTime() {
    return after(SENDING_TIME);
  }

  @Override
  public CompletableFuture<?> answeringTime() {
    return after(ANSWERING_TIME);
  }

  @Override
  public CompletableFuture<?> workingTime(int events) {
    return after(TIME_PER_EVENT.multipliedBy(events));
  }

  private CompletableFuture<?> after(Duration time) {
    return CompletableFuture.runAsync(() -> {}, delayed(time));
  }

  private Executor delayed(Duration time) {
    return CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS, executor());
  }

  @Override
  public Executor executor() {
    return system.executionContext();
  }
}
