// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.NotHandledException.Reason;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.Stages;
import io.holdfast.internal.serialization.ErasureLog;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.HandledAnswer;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.instance.WaitReason;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore.Position;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code awaitCaughtUp}. For each instance, it reads the events after the stored
 * offset, and waits for them like {@code awaitHandled}. Then it waits for the parked events that
 * the instance replays by itself, and for the callbacks of earlier erasures. If it cannot tell yet,
 * it checks again later: a step notes the {@link #obstacle}, and returns the delay until then. No
 * delay means that the instance has caught up. Thread-safe.
 */
public final class CatchUp {
  /** The most streams of an instance whose events are waited for at the same time. */
  private static final int PARALLEL_CALLS = 100;

  /** The same for all instances together: half of what a node allows. */
  private static final int ALL_PARALLEL_CALLS = 5_000;

  private final String subscription;
  private final HandledCalls calls;
  private final Duration timeout;
  private final Clocks clocks;
  private final Moment began;
  private final CompletableFuture<Void> result = new CompletableFuture<>();

  /** Why the last check was not enough. The call fails with it at the timeout. */
  private volatile @Nullable NotHandledException obstacle;

  /** The last erasure before the call; 0 if there is none, or no callback. */
  private volatile long lastErasure;

  private CatchUp(String subscription, HandledCalls calls, Duration timeout, Clocks clocks) {
    this.subscription = subscription;
    this.calls = calls;
    this.timeout = timeout;
    this.clocks = clocks;
    this.began = clocks.now();
  }

  public static CompletionStage<Void> await(
      String subscription,
      CompletionStage<LocalSubscription> started,
      HandledCalls calls,
      Duration timeout,
      Clocks clocks) {
    HandledCalls.check(timeout);
    CatchUp call = new CatchUp(subscription, calls, timeout, clocks);
    clocks.onTimeout(call.result, timeout.plus(HandledCalls.GRACE), call::giveUp);
    started.thenCompose(call::begin).exceptionally(call::fail);
    return call.result;
  }

  private CompletionStage<Void> begin(LocalSubscription local) {
    Optional<ErasureLog> log = local.handling().erasures().map(erasures -> erasures.log());
    CompletionStage<Long> last = log.map(ErasureLog::last).orElse(completedFuture(0L));
    return last.thenAccept(
        number -> {
          lastErasure = number;
          checkInstances(local);
        });
  }

  /** Each check begins anew, because the number of instances may have changed. */
  private void checkInstances(LocalSubscription local) {
    local
        .read() // the stored definition
        .thenCompose(
            stored -> Stages.results(stored.instances(), index -> catchUp(local, stored, index)))
        .thenAccept(
            delays -> {
              Optional<Duration> longest =
                  delays.stream().flatMap(Optional::stream).max(Comparator.naturalOrder());
              longest.ifPresentOrElse(
                  delay -> checkAgain(local, delay), () -> result.complete(null));
            })
        .exceptionally(this::fail);
  }

  private void checkAgain(LocalSubscription local, Duration delay) {
    Duration left = clocks.remaining(timeout, began);
    if (left.isZero() || local.isClosed()) {
      giveUp();
    } else if (!result.isDone()) {
      clocks.pause(delay.compareTo(left) < 0 ? delay : left).thenRun(() -> checkInstances(local));
    }
  }

  private CompletionStage<Optional<Duration>> catchUp(
      LocalSubscription local, Subscription stored, int instance) {
    return local
        .report(instance)
        .thenCompose(reported -> catchUpFromStore(local, stored, instance, reported));
  }

  private CompletionStage<Optional<Duration>> catchUpFromStore(
      LocalSubscription local, Subscription stored, int instance, Optional<Progress> reported) {
    CompletionStage<Optional<Position>> read = local.progress().read(stored, instance, reported);
    // That read may wait for a busy handler. Then only the reported offset can tell the lag.
    Runnable giveUpWithLag =
        () -> {
          if (local.handling().calls().isHandling(instance)) {
            EventsAhead.read(local.reads(stored, instance), stored.offsetOf(instance, reported))
                .thenCompose(ahead -> delayForLag(local, instance, reported, ahead.lag()))
                .thenRun(this::giveUp);
          }
        };
    clocks.onTimeout(read, clocks.remaining(timeout, began), giveUpWithLag);
    return read.handle(
            (position, failure) -> {
              if (failure != null) {
                String cause = FailureText.of(Stages.unwrap(failure));
                return shortDelay(local, State.RETRYING, "its database fails: " + cause);
              } else if (position.isEmpty()) {
                return shortDelay(local, State.STOPPED, "its number of instances is changing");
              }
              Position from = position.get();
              return EventsAhead.read(local.reads(stored, instance), from.offset())
                  .thenCompose(
                      ahead -> awaitEvents(local, stored, instance, reported, from, ahead));
            })
        .thenCompose(stage -> stage);
  }

  private CompletionStage<Optional<Duration>> awaitEvents(
      LocalSubscription local,
      Subscription stored,
      int instance,
      Optional<Progress> reported,
      Position from,
      EventsAhead ahead) {
    boolean isListIncomplete = ahead.lag().atLeast(); // too many events, or an unreadable one
    if (isListIncomplete) {
      return delayForLag(local, instance, reported, ahead.lag());
    }
    State state = state(local, reported);
    return awaitAllPassed(List.copyOf(ahead.events().values()), stored)
        .thenCompose(passed -> awaitReplays(local, stored, instance, state, from))
        .thenCompose(
            delay ->
                delay.isPresent() || lastErasure == 0
                    ? completedFuture(delay)
                    : awaitErasures(local, stored, instance, reported));
  }

  private CompletionStage<?> awaitAllPassed(List<AwaitedEvents> events, Subscription stored) {
    // The chains run in parallel. Of 100, the first awaits the streams 0, 100, 200, … in turn.
    int chains = Math.min(PARALLEL_CALLS, Math.max(1, ALL_PARALLEL_CALLS / stored.instances()));
    Function<Integer, CompletionStage<Void>> awaitChain =
        chain ->
            Stages.oneByOne(
                IntStream.iterate(chain, i -> i < events.size(), i -> i + chains).boxed().toList(),
                i -> awaitPassed(events.get(i).in(stored.generation())));
    return Stages.results(Math.min(chains, events.size()), awaitChain);
  }

  private CompletionStage<Optional<Duration>> awaitErasures(
      LocalSubscription local, Subscription stored, int instance, Optional<Progress> reported) {
    ErasureLog log = local.handling().erasures().orElseThrow().log();
    String error = reported.map(Progress::error).map(text -> ": " + text).orElse("");
    Function<ErasureLog.Entry, String> describeUnfinished =
        due ->
            "instance %s has not finished the erasure of subject '%s'%s"
                .formatted(instance, due.subject(), error);
    return local
        .progress()
        .erased(stored, instance)
        .thenCompose(log::verified) // A mark that the log does not have counts as none.
        .thenCompose(mark -> log.next(mark.number(), lastErasure))
        .handle(
            (next, failure) ->
                failure != null
                    ? Optional.of("a database fails: " + FailureText.of(Stages.unwrap(failure)))
                    : next.map(describeUnfinished))
        .thenCompose(
            details ->
                details.isEmpty()
                    ? completedFuture(Optional.empty())
                    : shortDelay(local, state(local, reported), details.get()));
  }

  private static State state(LocalSubscription local, Optional<Progress> reported) {
    return reported.map(new StatusReader(local)::state).orElse(State.UNKNOWN);
  }

  private CompletionStage<Optional<Duration>> delayForLag(
      LocalSubscription local, int instance, Optional<Progress> reported, Lag lag) {
    State state = state(local, reported);
    HandledAnswer.Behind behind =
        new HandledAnswer.Behind(state, reported.map(Progress::error).orElse(null), lag);
    obstacle =
        timedOut(state, lag, "instance %s %s".formatted(instance, WaitingCalls.text(behind)));
    return completedFuture(Optional.of(local.settings().heartbeatInterval()));
  }

  /**
   * Waits for parked events that need no operator. That includes those whose replay a restore has
   * undone: the ledger lists them again, but they have no row yet.
   */
  private CompletionStage<Optional<Duration>> awaitReplays(
      LocalSubscription local, Subscription stored, int instance, State state, Position position) {
    String details = "instance %s has parked events to replay".formatted(instance);
    return local
        .parked(stored)
        .ofInstance(instance) // empty if there are too many tombstones to read the rows
        .thenCompose(
            rows -> {
              // While the subscription is paused, only events that are set aside count.
              var counted =
                  rows.orElse(List.of()).stream()
                      .filter(row -> !stored.paused() || ParkedRows.isRetried(row))
                      .toList();
              boolean noRowIsMissing = rows.map(position::isCoveredBy).orElse(true);
              boolean keepsOrder = local.build().keepsOrder();
              return WaitReason.dueQueues(counted, keepsOrder, local.selection(stored))
                  .thenApply(due -> due.isEmpty() && noRowIsMissing);
            })
        .thenCompose(
            done -> done ? completedFuture(Optional.empty()) : shortDelay(local, state, details));
  }

  /** For {@code awaitCaughtUp}, a parked event counts as handled. */
  private CompletionStage<Void> awaitPassed(AwaitedEvents events) {
    return calls
        .await(events, clocks.remaining(timeout, began))
        .exceptionallyCompose(
            failure ->
                Stages.unwrap(failure) instanceof NotHandledException known
                        && known.reason() == Reason.PARKED
                    ? completedFuture(null)
                    : failedFuture(failure));
  }

  private CompletionStage<Optional<Duration>> shortDelay(
      LocalSubscription local, State state, String details) {
    obstacle = timedOut(state, /* lag= */ null, details);
    return completedFuture(Optional.of(local.settings().pollInterval()));
  }

  private NotHandledException timedOut(State state, @Nullable Lag lag, String details) {
    return new NotHandledException(
        SubscriptionFailures.ALL_STREAMS,
        0,
        state,
        lag,
        String.format(
            Locale.ROOT,
            "subscription '%s' has not caught up within %,d ms: %s",
            subscription,
            timeout.toMillis(),
            details));
  }

  private void giveUp() {
    NotHandledException known = obstacle;
    String guess = "the subscription is not started yet, or a database does not answer";
    result.completeExceptionally(known != null ? known : timedOut(State.UNKNOWN, null, guess));
  }

  private @Nullable Void fail(Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    result.completeExceptionally(
        cause instanceof NotHandledException
            ? cause
            : new NotHandledException(
                Reason.UNAVAILABLE,
                SubscriptionFailures.ALL_STREAMS,
                0,
                "cannot wait until subscription '%s' has caught up: %s"
                    .formatted(subscription, cause.getMessage()),
                SubscriptionFailures.of(subscription, cause, /* isChange= */ false)));
    return null;
  }
}
