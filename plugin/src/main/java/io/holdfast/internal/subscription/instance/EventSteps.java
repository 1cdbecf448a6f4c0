// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static io.holdfast.internal.subscription.instance.InstanceInput.Signal.OUTDATED;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.PassedOffsets;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.builds.Selection;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import io.holdfast.internal.subscription.handler.EventHandling;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.handler.HandlerException;
import io.holdfast.internal.subscription.handler.HandlerException.Blame;
import io.holdfast.internal.subscription.handler.Receipt;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore.Commit;
import io.holdfast.internal.subscription.node.ProgressStore.Session;
import io.holdfast.internal.subscription.node.WaitReason;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the steps of a subscription's instance that concern events: opening and inspecting
 * its stored progress, calling the handler, and parking. To park an event is to store it in a row
 * in Cassandra for a later replay, so that the instance can move on. One step runs at a time, and
 * its result is the next input of the {@link InstanceMachine}.
 *
 * <p>Most events go from {@link #offer} straight to {@link #handle}. If this version of the
 * application cannot handle an event, or its stream may have parked events, it takes a longer path:
 *
 * <ol>
 *   <li>{@link #admit} checks whether an earlier delivery has parked this very event.
 *   <li>{@link #decide} asks the {@link WaitRule}: if event 5 is parked, 6 may have to wait behind
 *       it.
 *   <li>If the result is {@code MustPark}, the machine's next step is {@link #park}.
 * </ol>
 *
 * <p>An inspection also starts the replay of parked events that are due, which runs in the
 * background.
 *
 * <p>A step returns {@code OUTDATED} if the instance's view no longer holds, as after a restore or
 * an erasure of personal data. The instance then reopens its progress and the feed. A {@code
 * List<Delivery> event} is one stored event, with all parts into which an upcaster has split it.
 */
final class EventSteps {
  private final LocalSubscription local;
  private final int instance;
  private final UUID owner;
  private final Session session; // Calls the handler, and moves the offset.
  private final ParkedRows rows;
  private final ParkedQueues queues; // Remembers, by stream, which events may be parked.
  private final Optional<ErasureSteps> erasures;
  private final Function<List<ParkedEvent>, CompletionStage<?>> replay;
  private final AtomicBoolean isReplaying = new AtomicBoolean();

  /** The offset at the last inspection. */
  private @Nullable FeedOffset inspectedAt;

  /** A parked event past which the offset could not be moved. It must not be replayed yet. */
  private Optional<Delivery> unpassed = Optional.empty();

  /** If an operator has asked to skip the offered event, that event's last failure. */
  private Optional<InstanceInput.Refused> skipped = Optional.empty();

  EventSteps(
      LocalSubscription local,
      Subscription definition,
      int instance,
      UUID owner,
      Function<List<ParkedEvent>, CompletionStage<?>> replay) {
    this.local = local;
    this.instance = instance;
    this.owner = owner;
    this.session = local.progress().session(definition, instance);
    this.rows = local.parked(definition);
    this.queues = new ParkedQueues(rows, local.clocks(), instance, local.build().keepsOrder());
    this.replay = replay;
    var callback = local.handling().erasures();
    this.erasures =
        callback.map(given -> new ErasureSteps(local, given, session, definition, instance, owner));
  }

  Session session() {
    return session;
  }

  int parkedCount() {
    return queues.parkedCount();
  }

  /** The most consecutive failures of any event that is retried in the background. */
  int failedRetries() {
    return queues.retriedRows().stream().mapToInt(local.retries()::failures).max().orElse(0);
  }

  /** Describes a failed erasure, or else a failed event, that is retried in the background. */
  Optional<String> retrying() {
    return erasures
        .flatMap(ErasureSteps::failure)
        .or(() -> queues.retriedRows().stream().findFirst().map(local.retries()::describe));
  }

  /**
   * Finds the offset at which to continue. If that fails, the handler's database may be under
   * restore, which brings erased data back. So the instance then withdraws its report of handled
   * erasures.
   */
  CompletionStage<InstanceInput> open(FeedOffset reported, UUID generation) {
    unpassed = Optional.empty();
    Supplier<CompletionStage<Boolean>> retract =
        () -> erasures.map(steps -> steps.retract(generation)).orElse(completedFuture(true));
    return session
        .open(reported)
        .exceptionallyCompose(failure -> retract.get().thenCompose(done -> failedFuture(failure)))
        .thenCompose(
            found -> found.isEmpty() ? completedFuture(OUTDATED) : openAt(found.get(), generation));
  }

  private CompletionStage<InstanceInput> openAt(FeedOffset offset, UUID generation) {
    return afterErasures(
        erasures.map(steps -> steps.open(generation, offset)),
        () ->
            queues
                .open()
                .thenCompose(session::recordParked)
                .thenApply(done -> new InstanceInput.Opened(offset)));
  }

  private static CompletionStage<InstanceInput> afterErasures(
      Optional<CompletionStage<Boolean>> erasureStep,
      Supplier<CompletionStage<InstanceInput>> next) {
    return erasureStep
        .orElse(completedFuture(true))
        .thenCompose(mayGoOn -> mayGoOn ? next.get() : completedFuture(OUTDATED));
  }

  /**
   * Notices a restore or a rebuild even without events, handles erasures, and starts due replays.
   */
  CompletionStage<InstanceInput> inspect(Effect.Inspect step) {
    // Listing all parked events is costly, so "listed" is empty in most inspections.
    return queues.refresh().thenCompose(listed -> inspectStore(listed, step));
  }

  private CompletionStage<InstanceInput> inspectStore(
      Optional<List<ParkedEvent>> listed, Effect.Inspect step) {
    return session
        .current(step.offset())
        .thenCompose(position -> {
          // A restored store may name a parked event whose row is gone.
          boolean isInPlace =
              position.isPresent() && listed.map(position.get()::isCoveredBy).orElse(true);
          List<ParkedEvent> known = listed.orElse(List.of());
          return isInPlace
              ? afterErasures(
                  followErasures(step),
                  () -> session.recordParked(known).thenCompose(done -> replayDue(known, step)))
              : completedFuture(OUTDATED);
        });
  }

  private Optional<CompletionStage<Boolean>> followErasures(Effect.Inspect step) {
    return step.desired().definition().paused()
        ? Optional.empty()
        : erasures.map(erasure -> erasure.follow(step.desired().generation(), step.offset()));
  }

  private CompletionStage<InstanceInput> replayDue(List<ParkedEvent> listed, Effect.Inspect step) {
    // During a rebuild, a replay would search the feed for events that the instance reaches anyway.
    // So an event is replayed only if the instance has passed it, or has stopped moving.
    boolean standsStill = step.offset().equals(inspectedAt);
    inspectedAt = step.offset();
    Predicate<ParkedEvent> isReached =
        row -> standsStill || PassedOffsets.hasPassed(step.offset(), row);
    Predicate<ParkedEvent> isBackoffOver =
        row -> !ParkedRows.isRetried(row) || local.retries().isDue(row);
    List<ParkedEvent> candidates = step.desired().definition().paused() ? List.of() : listed;
    return WaitReason.dueQueues(candidates, local.build().keepsOrder(), step.desired().selection())
        .thenApply(due -> {
          List<ParkedEvent> events =
              due.stream()
                  .filter(queue -> isReached.test(queue.get(0)))
                  .filter(queue -> isBackoffOver.test(queue.get(0)))
                  .flatMap(List::stream)
                  .filter(row -> unpassed.filter(event -> event.isParkedAs(row)).isEmpty())
                  .toList();
          if (!events.isEmpty()) {
            replayUnlessBusy(() -> completedFuture(events));
          }
          return InstanceInput.Signal.INSPECTED;
        });
  }

  private void replayUnlessBusy(Supplier<CompletionStage<List<ParkedEvent>>> events) {
    if (isReplaying.compareAndSet(false, true)) {
      // After a failure, a later inspection finds the events again.
      events
          .get()
          .thenCompose(found -> replay.apply(found).thenAccept(done -> {}))
          .whenComplete((done, failure) -> isReplaying.set(false));
    }
  }

  /**
   * Passes the leading ordinary events to the handler. If there are none, decides about the first.
   */
  CompletionStage<InstanceInput> offer(Effect.Offer offer, Optional<InstanceInput.Refused> toSkip) {
    skipped = toSkip;
    List<Delivery> all = offer.events();
    if (erasures.isPresent() && erasures.get().hasOvertaken(all)) {
      return completedFuture(OUTDATED); // An event was decrypted before its subject was erased.
    }
    int unhindered = 0;
    while (unhindered < all.size()
        && all.get(unhindered) instanceof Delivery.Given // not deferred or unreadable
        && !queues.mayAffect(all.get(unhindered))) { // neither parked nor behind a parked event
      unhindered++;
    }
    if (unhindered > 0 && skipped.isEmpty()) {
      return handle(all.subList(0, unhindered), offer, /* receipt= */ Optional.empty());
    }
    List<Delivery> event = Backlog.firstEvents(all, 1);
    return queues
        .rowsOf(event)
        .thenCompose(ownRows -> admit(event, ownRows, offer))
        .exceptionally(failure -> refused(event, FailureText.of(Stages.unwrap(failure))));
  }

  /**
   * Decides about an event that may be parked already, so that the instance and a replay never both
   * get it.
   */
  private CompletionStage<InstanceInput> admit(
      List<Delivery> event, List<ParkedEvent> ownRows, Effect.Offer offer) {
    for (ParkedEvent row : ownRows) {
      if (queues.hasAdded(row) || PassedOffsets.hasPassed(offer.from(), row)) {
        // The feed only repeats the event. It stays parked, and needs no new row.
        return completedFuture(new InstanceInput.MustPark(event, Optional.empty()));
      }
    }
    // If it has rows, the instance has met the event again after a reset, a rebuild or a crash. The
    // stored offset is still before the event, so it is safe to remove all its rows first.
    if (ownRows.isEmpty() || !local.progress().mayPassParkedLate()) {
      return Stages.oneByOne(ownRows, row -> rows.rowsOf(row).thenCompose(this::removeAsOwner))
          .thenCompose(removed -> decide(event, offer, /* receipt= */ Optional.empty()));
    }
    // Here a transaction that was given up, or a previous owner's, may still move that offset past
    // the event, which would be lost without its rows. So they are removed only after the handler
    // has committed the event with a receipt: a note in its offset that the event is applied.
    ParkedEvent row = ownRows.get(0);
    OptionalInt part = ownRows.size() == 1 ? row.part() : OptionalInt.empty();
    return decide(event, offer, Optional.of(new Receipt(row.streamId(), row.version(), part)));
  }

  private CompletionStage<InstanceInput> decide(
      List<Delivery> event, Effect.Offer offer, Optional<Receipt> receipt) {
    return queues
        .ahead(event.get(0)) // the parked event that it must wait behind, if any
        .thenCompose(ahead -> withReason(ahead, offer.desired().selection()))
        .thenApply(ahead -> rule(event).atArrival(event.get(0), ahead))
        .thenCompose(decision -> carryOut(decision, event, offer, receipt));
  }

  private static CompletionStage<Optional<WaitRule.First>> withReason(
      Optional<ParkedEvent> ahead, Selection selection) {
    return ahead.isEmpty()
        ? completedFuture(Optional.empty())
        : WaitReason.ofFirst(ahead.get(), selection)
            .thenApply(reason -> Optional.of(new WaitRule.First(ahead.get(), reason)));
  }

  /** Removes rows of parked events, unless this instance has been replaced by another owner. */
  private CompletionStage<Void> removeAsOwner(List<ParkedEvent> found) {
    return requireOwner().thenCompose(confirmed -> rows.removeRows(found));
  }

  /** Fails if this instance has been replaced by another owner. */
  CompletionStage<Void> requireOwner() {
    return local
        .store()
        .isOwner(local.name(), instance, owner)
        .thenAccept(isOwner -> {
          if (!isOwner) {
            throw new IllegalStateException("the instance was started elsewhere too");
          }
        });
  }

  private WaitRule rule(List<Delivery> event) {
    // An operator may exceed the limit of parked events.
    OptionalInt othersParked =
        skipped.isPresent() ? OptionalInt.of(0) : queues.countBeside(event.get(0));
    boolean hasSkips =
        local.storedBuild(local.definition()).filter(Build.Stored::hasSkips).isPresent();
    return new WaitRule(local.handling().policy(), local.settings(), othersParked, hasSkips);
  }

  private CompletionStage<InstanceInput> carryOut(
      WaitRule.Decision decision,
      List<Delivery> event,
      Effect.Offer offer,
      Optional<Receipt> receipt) {
    return switch (decision) {
      case WaitRule.Park park -> completedFuture(mustPark(event, park.reason()));
      case WaitRule.Hold hold -> completedFuture(refused(event, hold.cause()));
      case WaitRule.ReplayFirst due -> {
        replayUnlessBusy(
            () -> rows.ofStream(due.first().streamId(), due.first().version(), Long.MAX_VALUE));
        yield completedFuture(refused(event, "the parked events of its stream are replayed first"));
      }
      default ->
          skipped.isPresent()
              ? completedFuture(skip(event, skipped.get(), offer.failures()))
              : handle(event, offer, receipt);
    };
  }

  /**
   * Parks an event at an operator's request, unless an abandoned transaction may still commit it. A
   * replay would then apply it twice.
   */
  private InstanceInput skip(List<Delivery> event, InstanceInput.Refused failure, int attempts) {
    if (local.progress().mayPassParkedLate() && !failure.isCausedByEvents()) {
      return refused(
          event,
          "its last transaction may still commit, so it can be skipped only after the handler has failed by itself. End the statement that hangs");
    }
    return mustPark(event, new WaitReason.Failed(Math.max(1, attempts), failure.error()));
  }

  private static InstanceInput refused(List<Delivery> events, String error) {
    return new InstanceInput.Refused(events, /* isCausedByEvents= */ false, error);
  }

  private InstanceInput mustPark(List<Delivery> event, WaitReason reason) {
    Delivery last = Backlog.last(event);
    FeedOffset offset = event.size() == 1 ? last.offsetOfPart() : last.offset();
    ParkedEvent row =
        local.newRow(
            last.streamId(), last.version(), offset, reason.storedAttempts(), reason.text());
    return new InstanceInput.MustPark(event, Optional.of(row));
  }

  private CompletionStage<InstanceInput> handle(
      List<Delivery> events, Effect.Offer offer, Optional<Receipt> receipt) {
    Selection selection = offer.desired().selection();
    return readIfNeeded(events, offer)
        .handle((parts, failure) ->
            failure == null
                ? session.handle(
                    selection.forHandler(parts), Backlog.last(events).offset(), receipt)
                : completedFuture(failedRead(Stages.unwrap(failure))))
        .thenCompose(nestedStage -> nestedStage)
        .handle((commit, error) ->
            error == null ? resultOf(commit, events, offer) : unknownOutcome(events, error));
  }

  private static Commit failedRead(Throwable failure) {
    return new Commit.Refused(
        failure instanceof RejectedException ? Blame.EVENT : Blame.OUTAGE, failure);
  }

  private static InstanceInput unknownOutcome(List<Delivery> events, Throwable failure) {
    return new InstanceInput.Failed(
        Backlog.describe(events) + ": " + FailureText.of(Stages.unwrap(failure)));
  }

  /** Reads an event again if it is unreadable, or keeps failing: it may be deleted or erased. */
  private CompletionStage<List<FeedEvent>> readIfNeeded(List<Delivery> events, Effect.Offer offer) {
    Delivery last = Backlog.last(events);
    Supplier<CompletionStage<List<FeedEvent>>> reread =
        () -> offer.desired().selection().stored(last.streamId(), last.version(), last.offset());
    if (last instanceof Delivery.Unreadable) {
      return reread.get();
    }
    List<FeedEvent> fromFeed = events.stream().map(one -> ((Delivery.Given) one).event()).toList();
    boolean keepsFailing = offer.failures() >= local.settings().maxAttempts();
    return keepsFailing && Backlog.isSingle(events)
        ? reread
            .get()
            .thenApply(stored -> isGoneOrErased(stored) ? offeredParts(fromFeed, stored) : fromFeed)
            .exceptionally(failure -> fromFeed)
        : completedFuture(fromFeed);
  }

  /** Also true for no parts, which is how a deleted event is read. */
  private static boolean isGoneOrErased(List<FeedEvent> parts) {
    return parts.stream()
        .map(FeedEvent::event)
        .allMatch(part -> part.subject() != null && !ErasureHandling.isInClear(part));
  }

  /**
   * The reread parts that replace the offered ones. A one-by-one handler gets only its current
   * part.
   */
  private List<FeedEvent> offeredParts(List<FeedEvent> fromFeed, List<FeedEvent> stored) {
    int offered = fromFeed.get(0).event().part();
    boolean isOneByOne = local.handling().maxEvents() == EventHandling.ONE_BY_ONE;
    Predicate<FeedEvent> isKept = one -> !one.event().isRedacted() || one.event().part() == offered;
    return isOneByOne ? stored.stream().filter(isKept).toList() : stored;
  }

  private InstanceInput resultOf(Commit commit, List<Delivery> events, Effect.Offer offer) {
    if (!(commit instanceof Commit.Refused refused)) {
      return commit instanceof Commit.Committed
          ? new InstanceInput.Passed(events, /* isParked= */ false)
          : OUTDATED;
    }
    // If the failure names an event of the batch, the events before it are handled. If it names the
    // first one, it counts as a failure of that event alone.
    if (!Backlog.isSingle(events)
        && refused.cause() instanceof HandlerException failure
        && failure.failedIndex().isPresent()) {
      List<Delivery> handled = Backlog.eventsBefore(events, failure.failedIndex().get());
      return handled.isEmpty()
          ? resultOf(commit, Backlog.firstEvents(events, 1), offer)
          : new InstanceInput.Passed(handled, /* isParked= */ false);
    }
    // While the node stops, a failure may be due to a dependency that has stopped. Do not park.
    if (Backlog.isSingle(events) && !local.isNodeStopping()) {
      var next = rule(events).afterFailure(refused.blame(), offer.attempts() + 1, refused.error());
      if (next instanceof WaitRule.Park park) {
        return mustPark(events, park.reason());
      }
    }
    boolean isCausedByEvents = refused.blame() != Blame.OUTAGE;
    return new InstanceInput.Refused(events, isCausedByEvents, refused.error());
  }

  /**
   * Parks an event and moves on, unless a newer deployment has taken over, which might handle it.
   */
  CompletionStage<InstanceInput> park(Effect.Park step) {
    List<Delivery> event = step.parking().event();
    Optional<ParkedEvent> newRow = step.parking().row();
    return local
        .confirm(step.desired().selection())
        .thenCompose(
            isConfirmed -> isConfirmed ? storeAndPass(newRow, event) : completedFuture(OUTDATED))
        .exceptionally(failure -> {
          String reason = newRow.map(row -> row.error() + "; ").orElse("");
          String cause = FailureText.of(Stages.unwrap(failure));
          return refused(event, "%sit cannot be parked yet: %s".formatted(reason, cause));
        });
  }

  private CompletionStage<InstanceInput> storeAndPass(
      Optional<ParkedEvent> newRow, List<Delivery> event) {
    var stored = newRow.map(queues::add).orElse(completedFuture(null));
    return stored.thenCompose(done -> passParked(event));
  }

  private CompletionStage<InstanceInput> passParked(List<Delivery> event) {
    unpassed = Optional.empty();
    return session
        .park(Backlog.last(event))
        .handle((commit, failure) -> {
          if (failure != null) {
            return unknownOutcome(event, failure);
          } else if (commit instanceof Commit.Refused refused) {
            unpassed = Optional.of(Backlog.last(event));
            return refused(event, refused.error());
          }
          return commit instanceof Commit.Committed
              ? new InstanceInput.Passed(event, /* isParked= */ true)
              : OUTDATED;
        });
  }

  /** Advances the stored offset over a stretch of the feed without events. */
  CompletionStage<InstanceInput> moveOn(FeedOffset later) {
    return session
        .handle(List.of(), later)
        .thenApply(commit ->
            commit instanceof Commit.Committed ? new InstanceInput.MovedOn(later) : OUTDATED);
  }
}
