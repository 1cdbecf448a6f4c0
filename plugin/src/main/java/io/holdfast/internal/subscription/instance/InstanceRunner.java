// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.HandledAnswer;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.instance.InstanceInput.Signal;
import io.holdfast.internal.subscription.node.InstanceControl;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.RangeReads;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscription.reading.FeedReader;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs one instance of a durable subscription, a worker that feeds one share of the streams to the
 * handler. {@link InstanceMachine} makes all decisions. This class carries out its effects, such as
 * reading the feed, calling the handler, storing checkpoints and setting timers, and feeds the
 * results back as inputs. Use it only on its event loop.
 *
 * <p>Each instance regularly writes a <em>report</em>, its checkpoint and status, to its row, which
 * also shows that it is alive. To save writes, the idle instances of a node share one heartbeat
 * row, the <em>pulse</em>. An idle instance stores the pulse's id in its row, and counts as alive
 * while that pulse beats.
 */
public final class InstanceRunner implements InstanceControl {
  private final LocalSubscription local;
  private final EventLoop loop;
  private final int number;
  private final UUID owner; // Names this run in the instance's row.
  private final Consumer<Boolean> onEnd;
  private final InstanceMachine machine;
  private final EventSteps steps;
  private final Optional<PositionSteps> positions; // Present if there is a PositionLog.
  private final Handover handover;
  private final OperatorSkips skips; // An operator's requests to park the blocking event.
  private final HandledQuestions questions; // The waiting calls of awaitHandled.
  private final InstanceWatch watch; // Only for meters, health problems and the log.
  private final Map<Signal, EventLoop.Timer> timers = new EnumMap<>(Signal.class);
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private volatile InstanceState state;
  private Optional<String> warning = Optional.empty(); // Stored in reports, for operators.
  private @Nullable FeedRun feed;
  private boolean isClosed;
  private volatile @Nullable UUID pulseInRow; // The pulse that the instance's row may name.

  /** One subscription to the feed, from opening to cancelling. */
  private final class FeedRun implements FeedReader.Follower {
    Runnable cancel = () -> {};
    CompletableFuture<Void> demand = new CompletableFuture<>(); // Completed to get more events.

    @Override
    public CompletionStage<?> deliver(List<Delivery> deliveries) {
      CompletableFuture<Void> next = new CompletableFuture<>();
      ifCurrent(() -> {
        demand = next;
        accept(new InstanceInput.Delivered(deliveries));
      });
      return next;
    }

    @Override
    public void waits(String cause, Duration interval) {
      ifCurrent(() -> accept(new InstanceInput.FeedWaits(FailureText.of(cause), interval)));
    }

    @Override
    public void ended(Optional<Throwable> failure) {
      Optional<Throwable> cause = failure.map(Stages::unwrap);
      ifCurrent(() -> accept(new InstanceInput.FeedEnded(cause.map(FailureText::of))));
    }

    private void ifCurrent(Runnable action) {
      loop.execute(() -> {
        if (equals(feed)) { // A cancelled run may still call.
          action.run();
        }
      });
    }
  }

  /**
   * Starts an instance.
   *
   * @param local what this node's instances of the subscription share
   * @param replay gets the parked events that are due for another attempt
   * @param onEnd gets true if the number of instances has changed, and another runner should follow
   */
  public InstanceRunner(
      LocalSubscription local,
      EventLoop loop,
      int number,
      Function<List<ParkedEvent>, CompletionStage<?>> replay,
      Consumer<Boolean> onEnd) {
    Subscription definition = local.definition();
    this.local = local;
    this.loop = loop;
    this.number = number;
    this.owner = local.node().ids().get();
    this.onEnd = onEnd;
    this.machine =
        new InstanceMachine(
            local.settings(),
            number,
            definition.instances(),
            local.handling().maxEvents(),
            local.progress().storesOffsets());
    this.state = machine.initial(definition, loop.now());
    this.steps = new EventSteps(local, definition, number, owner, replay);
    this.positions =
        local.positionLog().map(log -> new PositionSteps(local, log, definition, number));
    this.skips = new OperatorSkips(local, loop, number);
    this.handover = new Handover(local, number, owner);
    this.watch = new InstanceWatch(local, number, loop.now());
    this.questions =
        new HandledQuestions(
            local,
            loop,
            steps.session(),
            local.parked(definition),
            () -> state.progress(),
            this::eventsAfter,
            steps::requireOwner);
    local.controls().put(number, this);
    loop.execute(this::pollUntilClosed);
  }

  @Override
  public CompletionStage<Delivery> skip() {
    CompletableFuture<Delivery> result = new CompletableFuture<>();
    // The loop of an instance that has ended runs nothing.
    var _ =
        closed.thenRun(() ->
            result.completeExceptionally(
                new UnavailableException(
                    SubscriptionFailures.ALL_STREAMS,
                    "subscription '%s': instance %s has stopped on its node; try again"
                        .formatted(local.name(), number))));
    loop.execute(() -> {
      if (!isClosed) {
        skips.begin(state, result);
        endBackoffForSkip();
      }
    });
    return result;
  }

  private void endBackoffForSkip() {
    if (skips.awaitsOffer() && state.phase() instanceof InstanceState.Resting) {
      accept(Signal.RESTED);
    }
  }

  @Override
  public boolean isUpToDate() {
    DesiredState followed = state.followed();
    return followed != null && followed.isEquivalent(DesiredState.of(local));
  }

  /** Stops when the step in flight has completed and the offset is stored. */
  public void stop() {
    accept(Signal.STOP);
  }

  /** Stops immediately. Can be repeated. */
  public void close() {
    if (!isClosed) {
      isClosed = true;
      local.controls().remove(number, this);
      skips.close();
      closed.complete(null);
      unfollow();
      timers.values().forEach(EventLoop.Timer::cancel);
      questions.suspendAnswers(); // Callers of awaitHandled get no more answers.
      watch.close();
      endPulse();
    }
  }

  /** Makes the node switch to a new pulse, so that this instance's row no longer looks alive. */
  private void endPulse() {
    UUID named = pulseInRow;
    if (named != null) {
      local.node().pulse().end(named);
    }
  }

  /**
   * Serves {@code awaitHandled}: replies when the events are handled. If the caller may have seen a
   * reset that this node has not, the definition is read again first. A caller that gets no reply
   * asks again.
   */
  public void ask(AwaitedEvents events, Duration waitTime, Consumer<HandledAnswer> reply) {
    if (InstanceSlices.instanceOf(events.streamId(), machine.instances()) != number) {
      return; // The caller and this instance disagree about the number of instances.
    }
    DesiredState known = state.wanted(); // null until the instance's row is taken
    if (known == null || events.mayBeIn(known.generation())) {
      questions.ask(events, waitTime, reply);
      return;
    }
    loop.whenComplete(
        local.read(), // Refreshes the cached definition.
        (read, failure) -> {
          if (failure == null) {
            accept(new InstanceInput.Defined(desired()));
            questions.ask(events, waitTime, reply);
          }
        });
  }

  /**
   * The latest desired state. A pause is delayed while a retry is in flight, because a paused
   * instance must not be handling an event.
   */
  private DesiredState desired() {
    DesiredState latest = DesiredState.of(local);
    DesiredState known = state.wanted();
    return known != null && latest.definition().paused() && local.retries().isInFlight(number)
        ? latest.pausedAs(known)
        : latest;
  }

  private void pollUntilClosed() {
    if (!isClosed) {
      watch.look(state, steps.parkedCount(), steps.failedRetries(), loop.now());
      accept(new InstanceInput.Defined(desired()));
      accept(new InstanceInput.Retrying(steps.retrying()));
      accept(Signal.POLLED);
      positions.ifPresent(PositionSteps::poll);
      reportNewWarning();
      loop.whenComplete(local.nextPoll(), (polled, failure) -> pollUntilClosed());
    }
  }

  private void reportNewWarning() {
    Optional<String> latest = local.progress().warning();
    if (!latest.equals(warning)) {
      warning = latest;
      endPulse(); // An idle instance then reports again.
    }
  }

  private void accept(InstanceInput input) {
    if (!isClosed) {
      InstanceMachine.Transition next = machine.on(state, input, loop.now());
      watch.saw(input, state, loop.now());
      positions.ifPresent(kept -> kept.saw(input, state.progress()));
      state = next.state();
      skips.saw(input, state);
      next.effects().forEach(this::carryOut);
      endBackoffForSkip();
    }
  }

  private void acceptResult(
      @Nullable InstanceInput result,
      @Nullable Throwable failure,
      Function<String, InstanceInput> ifFailed) {
    accept(failure == null ? requireNonNull(result) : ifFailed.apply(FailureText.of(failure)));
  }

  private void carryOut(Effect effect) {
    switch (effect) {
      case Effect.Step step ->
          // In a stage, so that an exception of the step itself is a failure, too.
          loop.whenComplete(
              completedFuture(step).thenCompose(this::runStep),
              (result, failure) -> acceptResult(result, failure, InstanceInput.Failed::new));
      case Effect.Announce announce -> {
        InstanceInput.Passed passed = announce.passed();
        passed.events().forEach(part -> questions.passed(part, passed.isParked()));
      }
      case Effect.Demand _ -> requireNonNull(feed).demand.complete(null);
      case Effect.Follow follow -> follow(follow);
      case Effect.Unfollow _ -> unfollow();
      case Effect.Wake wake -> {
        EventLoop.Timer timer = loop.after(wake.delay(), () -> accept(wake.signal()));
        Optional.ofNullable(timers.put(wake.signal(), timer)).ifPresent(EventLoop.Timer::cancel);
      }
      case Effect.Report report -> report(report);
      case Effect.Beat beat -> beat(beat);
      case Effect.Seek seek -> seek(seek);
      case Effect.SuspendAnswers _ ->
          // A reset or restore may have undone events.
          questions.suspendAnswers();
      case Effect.ResumeAnswers _ ->
          // The instance knows its offset again.
          questions.begin();
      case Effect.Warn warning ->
          watch.warnOfRetry(warning.operation(), warning.error(), loop.now());
      case Effect.End end -> {
        close();
        onEnd.accept(end.isReplaced());
      }
    }
  }

  private CompletionStage<InstanceInput> runStep(Effect.Step step) {
    if (step instanceof Effect.Offer offer) {
      watch.offered(offer.events().get(0));
      return steps.offer(offer, skips.atOffer());
    } else if (step instanceof Effect.Park park) {
      return steps.park(park);
    } else if (step instanceof Effect.Inspect inspect) {
      return steps.inspect(inspect);
    } else if (step instanceof Effect.Open open) {
      Subscription definition = requireNonNull(state.followed()).definition();
      return positions
          .map(kept -> kept.open(definition, open.reported()))
          .orElse(completedFuture(open.reported()))
          .thenCompose(offset -> steps.open(offset, definition.generation()));
    } else if (step instanceof Effect.MoveOn move) {
      return steps.moveOn(move.later());
    } else if (step instanceof Effect.HandOver handOver) {
      return handover.next(handOver.old(), handOver.reported());
    }
    // Only Take is left. It locks previous owners out of the row, and returns their last report.
    var lastReport = local.store().take(local.name(), number, owner);
    return lastReport.thenCompose(last ->
        local.read().thenApply(read -> new InstanceInput.Taken(DesiredState.of(local), last)));
  }

  private void follow(Effect.Follow order) {
    FeedRun run = new FeedRun();
    feed = run;
    try {
      run.cancel = local.reads(order.desired().definition(), number).follow(order.from(), run);
    } catch (RuntimeException e) {
      run.ended(Optional.of(e));
    }
  }

  private void unfollow() {
    if (feed != null) {
      feed.cancel.run();
      feed = null;
    }
  }

  private void report(Effect.Report report) {
    Instant now = loop.now();
    Optional<UUID> pulseIfIdle =
        report.isIdle() ? Optional.of(local.node().pulse().id()) : Optional.empty();
    CompletionStage<?> logged =
        positions.isPresent() && report.progress().state() == InstanceStatus.State.STOPPED
            ? positions.get().stop()
            : completedFuture(true);
    loop.whenComplete(
        logged.thenCompose(done -> storeReport(report, now, pulseIfIdle)),
        (result, failure) -> {
          if (failure != null) {
            endPulse(); // The row may still say that the instance is idle.
          }
          acceptResult(result, failure, error -> new InstanceInput.NotReported(report, error));
        });
  }

  private CompletionStage<InstanceInput> storeReport(
      Effect.Report report, Instant now, Optional<UUID> pulseId) {
    pulseId.ifPresent(id -> pulseInRow = id); // Even a write that fails may store it.
    var stored = report.progress().toStored(now, report.isIdle(), pulseId, warning);
    return local
        .store()
        .checkpoint(local.name(), number, owner, stored)
        .<InstanceInput>thenApply(isOwner -> {
          pulseInRow = pulseId.orElse(null); // Only now is an earlier pulse gone from the row.
          return isOwner
              ? new InstanceInput.Reported(report, pulseId, Duration.between(now, loop.now()))
              : Signal.SUPERSEDED;
        });
  }

  private void beat(Effect.Beat beat) {
    if (!local.node().pulse().beat(beat.pulse())) { // The node has switched to a new pulse.
      loop.execute(() -> accept(Signal.PULSE_ENDED));
    } else if (beat.checksOwner()) {
      loop.whenComplete(
          local.store().isOwner(local.name(), number, owner),
          (isOwner, failure) -> {
            if (Boolean.FALSE.equals(isOwner)) {
              pulseInRow = null;
              accept(Signal.SUPERSEDED);
            }
          });
    }
  }

  /**
   * Checks whether an idle instance can skip to the feed's end, so that old logs can be deleted. It
   * finds the end first, and then checks that no event is ahead. The reverse order could skip one.
   */
  private void seek(Effect.Seek seek) {
    CompletionStage<FeedOffset> feedEnd = local.events().findOffset(FeedOffset.now());
    loop.whenComplete(
        feedEnd.thenCompose(end -> endIfNoneAhead(seek.from(), end)),
        (later, failure) -> {
          if (later != null && later.isPresent()) {
            accept(new InstanceInput.NothingBetween(seek.desired(), seek.from(), later.get()));
          }
        });
  }

  private CompletionStage<Optional<FeedOffset>> endIfNoneAhead(FeedOffset from, FeedOffset end) {
    return eventsAfter(from)
        .thenApply(found -> found.filter(events -> events.lag().events() == 0).map(none -> end));
  }

  /** The events after an offset that are stored now; empty if another build has taken over. */
  private CompletionStage<Optional<EventsAhead>> eventsAfter(FeedOffset offset) {
    SliceRange slices = InstanceSlices.slicesOf(number, machine.instances());
    RangeReads reads = new RangeReads(local, local.selection(local.definition()), slices);
    return EventsAhead.read(reads, offset)
        .thenCompose(events -> {
          CompletionStage<Boolean> isOwnBuild = local.confirm(reads.selection());
          return isOwnBuild.thenApply(isOwn -> isOwn ? Optional.of(events) : Optional.empty());
        });
  }
}
