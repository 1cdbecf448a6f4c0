// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.NotHandledException.Reason;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.serialization.ErasureLog;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.HandledAnswer;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore.Position;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscription.node.WaitReason;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code awaitCaughtUp}. It runs an {@link InstanceCheck} for each instance, and
 * repeats all checks until they pass together, or the time is over. Thread-safe.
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
    return last.thenAccept(number -> {
      lastErasure = number;
      checkInstances(local);
    });
  }

  /** Each check begins anew, because the number of instances may have changed. */
  private void checkInstances(LocalSubscription local) {
    local
        .read()
        .thenCompose(row -> Stages.results(row.instances(), index -> check(local, row, index)))
        .thenApply(delays -> delays.stream().flatMap(Optional::stream).max(Duration::compareTo))
        .thenAccept(longest ->
            longest.ifPresentOrElse(delay -> checkAgain(local, delay), () -> result.complete(null)))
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

  private CompletionStage<Optional<Duration>> check(
      LocalSubscription local, Subscription definition, int instance) {
    return local
        .report(instance)
        .thenCompose(reported -> new InstanceCheck(local, definition, instance, reported).run());
  }

  /**
   * Waits for the events after an instance's offset, like {@code awaitHandled}. Then checks its
   * replays and its erasures. Each step returns the delay until the next check; empty if it passes.
   */
  private final class InstanceCheck {
    private final LocalSubscription local;
    private final Subscription definition;
    private final int instance;
    private final Optional<Progress> reported;

    InstanceCheck(LocalSubscription local, Subscription row, int index, Optional<Progress> report) {
      this.local = local;
      this.definition = row;
      this.instance = index;
      this.reported = report;
    }

    CompletionStage<Optional<Duration>> run() {
      var read = local.progress().read(definition, instance, reported);
      clocks.onTimeout(read, clocks.remaining(timeout, began), this::giveUpIfHandlerIsBusy);
      return read.handle(this::checkFrom).thenCompose(stage -> stage);
    }

    /** The read of the offset may wait for a busy handler. Then only the report tells the lag. */
    private void giveUpIfHandlerIsBusy() {
      if (local.handling().calls().isHandling(instance)) {
        EventsAhead.read(local.reads(definition, instance), definition.offsetOf(instance, reported))
            .thenAccept(ahead -> recordLag(ahead.lag()))
            .thenRun(CatchUp.this::giveUp);
      }
    }

    private CompletionStage<Optional<Duration>> checkFrom(
        Optional<Position> position, @Nullable Throwable failure) {
      if (failure != null) {
        String cause = FailureText.of(Stages.unwrap(failure));
        return completedFuture(notYet(State.RETRYING, "its database fails: " + cause));
      } else if (position.isEmpty()) {
        return completedFuture(notYet(State.STOPPED, "its number of instances is changing"));
      }
      return EventsAhead.read(local.reads(definition, instance), position.get().offset())
          .thenCompose(ahead -> awaitEvents(position.get(), ahead));
    }

    private CompletionStage<Optional<Duration>> awaitEvents(Position from, EventsAhead ahead) {
      boolean isListIncomplete = ahead.lag().atLeast(); // too many events, or an unreadable one
      if (isListIncomplete) {
        recordLag(ahead.lag());
        return completedFuture(Optional.of(local.settings().heartbeatInterval()));
      }
      State state = state();
      String toReplay = "instance %s has parked events to replay".formatted(instance);
      return awaitAllPassed(List.copyOf(ahead.events().values()), definition)
          .thenCompose(passed -> local.parked(definition).ofInstance(instance))
          .thenCompose(rows -> isReplayDue(rows, from))
          .thenCompose(due -> due ? completedFuture(notYet(state, toReplay)) : checkErasures());
    }

    /** Whether a parked event needs no operator. With too many tombstones, there are no rows. */
    private CompletionStage<Boolean> isReplayDue(Optional<List<ParkedEvent>> rows, Position from) {
      var counted = // While the subscription is paused, only events that are set aside count.
          rows.orElse(List.of()).stream()
              .filter(row -> !definition.paused() || ParkedRows.isRetried(row))
              .toList();
      // If a restore has undone a replay, the store lists an event that has no row yet.
      OwedEvents lacking =
          rows.map(all -> OwedEvents.of(from.lacking(all))).orElse(OwedEvents.NONE);
      return WaitReason.dueQueues(counted, local.build().keepsOrder(), local.selection(definition))
          .thenCompose(
              due -> due.isEmpty() ? local.progress().awaitsRows(lacking) : completedFuture(true));
    }

    private CompletionStage<Optional<Duration>> checkErasures() {
      if (lastErasure == 0) {
        return completedFuture(Optional.empty());
      }
      ErasureLog log = local.handling().erasures().orElseThrow().log();
      return local
          .progress()
          .erased(definition, instance)
          .thenCompose(log::verified) // A cursor that the log does not have counts as none.
          .thenCompose(cursor -> log.next(cursor.number(), lastErasure))
          .handle((next, failure) ->
              failure != null
                  ? Optional.of("a database fails: " + FailureText.of(Stages.unwrap(failure)))
                  : next.map(this::describeUnfinished))
          .thenApply(problem -> problem.flatMap(details -> notYet(state(), details)));
    }

    private String describeUnfinished(ErasureLog.Entry erasure) {
      String error = reported.map(Progress::error).map(text -> ": " + text).orElse("");
      return "instance %s has not finished the erasure of subject '%s'%s"
          .formatted(instance, erasure.subject(), error);
    }

    private State state() {
      return reported.map(new StatusReader(local)::state).orElse(State.UNKNOWN);
    }

    private void recordLag(Lag lag) {
      State state = state();
      var behind = new HandledAnswer.Behind(state, reported.map(Progress::error).orElse(null), lag);
      obstacle =
          timedOut(state, lag, "instance %s %s".formatted(instance, WaitingCalls.text(behind)));
    }

    /** Records the obstacle, and returns the delay until the next check. */
    private Optional<Duration> notYet(State state, String details) {
      obstacle = timedOut(state, /* lag= */ null, details);
      return Optional.of(local.settings().pollInterval());
    }
  }

  private CompletionStage<?> awaitAllPassed(List<AwaitedEvents> events, Subscription row) {
    // The chains run in parallel. Of 100, the first awaits the streams 0, 100, 200, … in turn.
    int chains = Math.min(PARALLEL_CALLS, Math.max(1, ALL_PARALLEL_CALLS / row.instances()));
    Function<Integer, CompletionStage<Void>> awaitChain =
        chain ->
            Stages.oneByOne(
                IntStream.iterate(chain, i -> i < events.size(), i -> i + chains).boxed().toList(),
                i -> awaitPassed(events.get(i).in(row.generation())));
    return Stages.results(Math.min(chains, events.size()), awaitChain);
  }

  /** For {@code awaitCaughtUp}, a parked event counts as handled. */
  private CompletionStage<Void> awaitPassed(AwaitedEvents events) {
    return calls
        .await(events, clocks.remaining(timeout, began))
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof NotHandledException known
                    && known.reason() == Reason.PARKED
                ? completedFuture(null)
                : failedFuture(failure));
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
