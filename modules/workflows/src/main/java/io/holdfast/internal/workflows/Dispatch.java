// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.intake.Inputs;
import io.holdfast.internal.workflows.progress.FormerMarks;
import io.holdfast.internal.workflows.sending.Outbox;
import io.holdfast.internal.workflows.timers.TimingWheel;
import io.holdfast.workflows.Input;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The handler of the durable subscription that drives one {@link ProcessManager}. Thread-safe. It
 * acts on these events:
 *
 * <ul>
 *   <li>An event of an entity, such as an order, goes to its process as an {@link Input}. The
 *       process only stores its reaction in its own stream, from where the feed brings it back
 *       here.
 *   <li>{@link ProcessCommandQueued}, in the stream of a process: the {@link Outbox} begins to
 *       send. If that takes more than a moment, the rest becomes a chore, and the subscription goes
 *       on.
 *   <li>A memo that a command has failed: it is sent here, so that it is retried and parked.
 *   <li>{@link ProcessDeadlineSet}: the deadline is added to the {@link TimingWheel}, which stores
 *       it until it is due.
 * </ul>
 *
 * <p>It retries outages itself, because the subscription would blame the event, and park it.
 */
public record Dispatch(Engine engine, TimingWheel wheel, Host host) implements FeedBatchHandler {
  @Override
  public CompletionStage<?> handle(List<FeedEvent> events) {
    return host.throughOutages(engine.start::marks)
        .thenCompose(marks ->
            host.throughOutages(() -> engine.start.withoutEarlier(marks, events))
                .thenCompose(current -> new Batch(this, marks).handle(events, current)));
  }

  private static final class Batch {
    private final Engine engine;
    private final TimingWheel wheel;
    private final Host host;
    private final FormerMarks.Marks marks;

    /** By process, the chore for a request whose commands are not sent yet. */
    private final Map<String, DeadlineQueued> chores = new ConcurrentHashMap<>();

    /** These processes first get their events of this batch, which may stop a chain. */
    private final Set<String> afterInputs = ConcurrentHashMap.newKeySet();

    /** By process stream, the version of the last event that asks for commands to be sent. */
    private final Map<String, Long> lastRequests = new HashMap<>();

    Batch(Dispatch dispatch, FormerMarks.Marks marks) {
      this.engine = dispatch.engine;
      this.wheel = dispatch.wheel;
      this.host = dispatch.host;
      this.marks = marks;
    }

    /**
     * @param current those that are not before the manager's start
     */
    CompletionStage<Void> handle(List<FeedEvent> all, List<FeedEvent> current) {
      Set<DeadlineQueued> deadlines = new LinkedHashSet<>();
      for (FeedEvent item : current) {
        engine.deadlineIn(item.event()).ifPresent(deadlines::add);
        if (asksToSend(item.event())) {
          lastRequests.put(item.event().streamId(), item.event().version());
        }
      }
      for (FeedEvent item : all) { // A restore may have lost an old deadline while it moved.
        engine
            .deadlineIn(item.event())
            .filter(deadline -> marks.areBefore(deadline.dueMillis()))
            .ifPresent(deadlines::add);
      }
      CompletableFuture<?> added = add(deadlines);
      CompletableFuture<Object> handled =
          StageFailures.caught(
              () -> offer(current).thenCompose(inputs -> handleEach(current, inputs)));
      return CompletableFuture.allOf(
          added,
          handled,
          handled.handle((done, failure) -> chores.values()).thenCompose(this::add));
    }

    private CompletableFuture<Void> add(Collection<DeadlineQueued> entries) {
      return host.<Void>throughOutages(() -> wheel.add(List.copyOf(entries))).toCompletableFuture();
    }

    private static boolean asksToSend(StreamDomainEvent<?> event) {
      return event.payload() instanceof ProcessCommandQueued;
    }

    private CompletionStage<Inputs.Batch> offer(List<FeedEvent> items) {
      List<FeedEvent> events =
          items.stream()
              .filter(it -> engine.routing.ownerOf(it.event().streamId()).isEmpty())
              .toList();
      return orPark(host.throughOutages(() -> engine.inputs.offer(events, marks)));
    }

    private CompletionStage<?> handleEach(List<FeedEvent> events, Inputs.Batch inputs) {
      try {
        return FeedBatchHandler.parallel(item -> orPark(handleOne(item.event(), inputs)))
            .handle(events)
            .thenCompose(done -> host.throughOutages(inputs::finish))
            .thenCompose(done -> orPark(Loop.together(afterInputs, this::sendBriefly)));
      } catch (Exception e) {
        return failedFuture(e);
      }
    }

    private static <T> CompletionStage<T> orPark(CompletionStage<T> work) {
      return work.exceptionallyCompose(
          failure -> failedFuture(StageFailures.forSubscription(failure)));
    }

    private CompletionStage<?> handleOne(StreamDomainEvent<?> event, Inputs.Batch inputs) {
      Optional<String> owner = engine.routing.ownerOf(event.streamId());
      if (owner.isEmpty()) {
        return host.throughOutages(() -> inputs.take(event));
      } else if (!asksToSend(event)) {
        return completedFuture(event);
      }
      boolean isMemo = Outbox.isSentBySubscription(event, marks);
      boolean isLast = lastRequests.getOrDefault(event.streamId(), 0L) == event.version();
      CompletionStage<?> sent =
          isMemo
              ? host.throughOutages(() -> engine.outbox.sendFor(owner.get(), event.version()))
              : completedFuture(event);
      return isLast ? sent.thenCompose(done -> request(owner.get(), event, inputs)) : sent;
    }

    private CompletionStage<?> request(
        String processId, StreamDomainEvent<?> envelope, Inputs.Batch inputs) {
      chores.put(processId, TimingWheel.chore(envelope));
      return inputs.concerns(processId)
          ? completedFuture(afterInputs.add(processId))
          : sendBriefly(processId);
    }

    private CompletionStage<?> sendBriefly(String processId) {
      long version = requireNonNull(chores.get(processId)).version();
      CompletableFuture<Boolean> timer = host.sendingTime().thenApply(over -> false);
      CompletableFuture<Boolean> timeIsUp =
          timer.applyToEither(
              engine.queues.whenSlow(processId, timer).thenApply(_ -> false), over -> over);
      return engine
          .queues
          .sendCommands(
              processId, version, /* horizonMillis= */ Long.MIN_VALUE, () -> !timeIsUp.isDone())
          .exceptionallyCompose(failure ->
              StageFailures.isOutage(failure) ? completedFuture(false) : failedFuture(failure))
          .applyToEither(timeIsUp, areSent -> areSent)
          .whenComplete((areSent, failure) -> {
            if (failure != null || areSent) { // The subscription retries after a failure.
              chores.remove(processId);
            }
          });
    }
  }
}
