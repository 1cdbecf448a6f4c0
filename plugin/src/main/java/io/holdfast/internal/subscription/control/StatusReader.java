// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.SubscriptionStatus;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore.Position;
import io.holdfast.internal.subscription.node.RangeReads;
import io.holdfast.internal.subscription.operations.ReportedState;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** Reads the status of a subscription's instances, and counts their unhandled events. */
public record StatusReader(LocalSubscription local) {
  /** A pool may wait much longer for a database that is down. */
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(10);

  /** The part of an instance's status that needs no counting. */
  private record Summary(FeedOffset offset, State state, int attempts, Optional<String> error) {
    private InstanceStatus withCounts(
        int instance, SliceRange slices, OptionalLong parked, Lag lag) {
      return new InstanceStatus(instance, slices, state, offset, attempts, error, parked, lag);
    }
  }

  public CompletionStage<SubscriptionStatus> read() {
    return local.read().thenCompose(this::readInstances);
  }

  private CompletionStage<SubscriptionStatus> readInstances(Subscription definition) {
    return Stages.results(definition.instances(), instance -> readInstance(instance, definition))
        .thenCompose(all -> withBlindSpot(all, definition))
        .thenApply(all -> all.stream().map(this::withWarning).toList())
        .thenApply(all -> new SubscriptionStatus(local.name(), definition.paused(), all));
  }

  /**
   * A subscription that looks idle may have a <em>blind spot</em>: its filter names streams whose
   * events it never gets. The explanation then appears as the error of each instance.
   */
  private CompletionStage<List<InstanceStatus>> withBlindSpot(
      List<InstanceStatus> all, Subscription definition) {
    if (all.stream().anyMatch(one -> one.error().isPresent() || one.lag().events() > 0)) {
      return completedFuture(all);
    }
    var found = Stages.unwrapped(local.selection(definition).blindSpot());
    local.clocks().onTimeout(found, STORE_TIMEOUT, () -> found.complete(Optional.empty()));
    return found.handle((spot, failure) ->
        failure != null ? all : all.stream().map(one -> withError(one, spot)).toList());
  }

  private InstanceStatus withWarning(InstanceStatus status) {
    Optional<String> warning = local.progress().warning();
    return status.error().isEmpty() && warning.isPresent() ? withError(status, warning) : status;
  }

  private static InstanceStatus withError(InstanceStatus idle, Optional<String> error) {
    return new Summary(idle.offset(), idle.state(), /* attempts= */ 0, error)
        .withCounts(idle.instance(), idle.slices(), idle.parkedEvents(), idle.lag());
  }

  private CompletionStage<InstanceStatus> readInstance(int instance, Subscription definition) {
    RangeReads feed = local.reads(definition, instance);
    return local
        .report(instance)
        .thenCompose(reported -> summarize(instance, definition, reported))
        .thenCompose(summary ->
            EventsAhead.read(feed, summary.offset())
                .thenApply(EventsAhead::lag)
                .exceptionallyCompose(failure -> uncounted(summary, failure))
                .thenCombine(
                    local.parked(definition).count(instance),
                    (lag, parked) -> summary.withCounts(instance, feed.slices(), parked, lag)));
  }

  /** Prefers the offset in the handler's store to the reported one, which is only a copy. */
  private CompletionStage<Summary> summarize(
      int instance, Subscription definition, Optional<Progress> reported) {
    State state = reported.map(this::state).orElse(State.UNKNOWN);
    Optional<Progress> failing = reported.filter(any -> state == State.RETRYING);
    FeedOffset reportedOffset = definition.offsetOf(instance, reported);
    int attempts = failing.map(Progress::attempts).orElse(0);
    var stored = Stages.unwrapped(local.progress().read(definition, instance, reported));
    limitWait(stored, instance);
    return stored.handle((position, failure) -> {
      if (failure == null) {
        FeedOffset offset = position.map(Position::offset).orElse(reportedOffset);
        return new Summary(offset, state, attempts, failing.map(Progress::error));
      }
      var error = Optional.of("its offset cannot be read: " + FailureText.of(failure));
      return new Summary(reportedOffset, State.RETRYING, Math.max(1, attempts), error);
    });
  }

  /** A read may wait behind a call of the handler that hangs. It then ends empty, without error. */
  private void limitWait(CompletableFuture<Optional<Position>> stored, int instance) {
    Runnable endIfHandlerIsBusy =
        () -> {
          if (local.handling().calls().isHandling(instance)) {
            stored.complete(Optional.empty());
          }
        };
    Runnable giveUp =
        () -> {
          endIfHandlerIsBusy.run();
          stored.completeExceptionally(new TimeoutException()); // Unless it has just ended.
        };
    local.clocks().onTimeout(stored, local.settings().pollInterval(), endIfHandlerIsBusy);
    local.clocks().onTimeout(stored, STORE_TIMEOUT, giveUp);
  }

  /**
   * The lag if the feed cannot be read: "at least one event" if the instance is not running, or if
   * data is damaged. Otherwise the call fails. A running instance soon reports the cause itself.
   */
  private static CompletionStage<Lag> uncounted(Summary summary, Throwable failure) {
    return summary.state() != State.RUNNING || DamageException.in(failure).isPresent()
        ? completedFuture(new Lag(1, /* atLeast= */ true, Duration.ZERO))
        : failedFuture(failure);
  }

  /** The state that an instance has reported, if that is recent enough. */
  State state(Progress reported) {
    return ReportedState.of(reported, local.settings(), local.clocks());
  }
}
