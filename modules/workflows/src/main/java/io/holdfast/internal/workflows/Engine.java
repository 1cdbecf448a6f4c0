// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.intake.Arrivals;
import io.holdfast.internal.workflows.intake.Inputs;
import io.holdfast.internal.workflows.process.Definition;
import io.holdfast.internal.workflows.process.ProcessStreams;
import io.holdfast.internal.workflows.process.Routing;
import io.holdfast.internal.workflows.process.Targets;
import io.holdfast.internal.workflows.process.VirtualTime;
import io.holdfast.internal.workflows.progress.FormerMarks;
import io.holdfast.internal.workflows.progress.ProgressLog;
import io.holdfast.internal.workflows.queue.InputCopies;
import io.holdfast.internal.workflows.queue.ProcessQueues;
import io.holdfast.internal.workflows.queue.WaitingInputs;
import io.holdfast.internal.workflows.sending.CommandDelivery;
import io.holdfast.internal.workflows.sending.Discards;
import io.holdfast.internal.workflows.sending.Outbox;
import io.holdfast.internal.workflows.sending.Refusals;
import io.holdfast.internal.workflows.timers.Firings;
import io.holdfast.internal.workflows.timers.Retention;
import io.holdfast.internal.workflows.timers.TimingWheel;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import io.holdfast.workflows.WorkflowEvent.ProcessEnded;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The parts that read and write the streams of one manager. They have no threads of their own. */
public final class Engine {
  public final Routing routing;
  public final FormerMarks start;
  public final ProcessStreams processes;
  final Refusals refusals;
  final Outbox outbox;
  final ProcessQueues queues;
  public final ProgressLog log;
  public final Inputs inputs;
  public final InputCopies copies;

  private final Optional<Retention> retention;
  private final Host host;

  /**
   * Connects the parts.
   *
   * @param onCallEnded runs after each attempt to deliver a message
   * @throws IllegalArgumentException if a command of the manager could not be sent
   */
  public Engine(
      Definition<?, ?> definition,
      Routing routing,
      Targets targets,
      TimingWheel wheel,
      InstantSource clock,
      Host host,
      Runnable onCallEnded) {
    EventStore store = routing.processes().store();

    this.routing = routing;
    this.host = host;
    this.start = new FormerMarks(definition, routing, host);
    this.processes = new ProcessStreams(definition, routing.processes(), targets);
    this.refusals = new Refusals(definition, processes, store, targets);
    CommandDelivery delivery = new CommandDelivery(definition, processes, targets, refusals, clock);
    this.log = new ProgressLog(definition.storedName(), store);
    Discards discards = new Discards(host, start, log, wheel, this::entryFor);
    this.copies = new InputCopies(routing, host.executor());
    WaitingInputs waiting = new WaitingInputs(routing, processes, copies, new VirtualTime(clock));
    this.outbox = new Outbox(processes, delivery, start, discards, waiting, host, onCallEnded);
    this.queues = new ProcessQueues(processes.messages, outbox, start, clock, host);
    Arrivals arrivals = new Arrivals(processes, queues, waiting, clock);
    this.inputs = new Inputs(definition, routing, processes, log, arrivals, host);
    this.retention =
        definition
            .retention()
            .map(delay -> new Retention(delay.toMillis(), routing.processes(), processes, start));
  }

  /**
   * The entry with which the {@link TimingWheel} must wake a process because of one of its events.
   */
  public Optional<DeadlineQueued> deadlineIn(StreamDomainEvent<?> event) {
    Optional<Long> time =
        event.payload() instanceof ProcessDeadlineSet set
            ? Optional.of(set.dueMillis())
            : retention
                .filter(any -> event.payload() instanceof ProcessEnded)
                .map(it -> event.timestamp() + it.delayMillis());
    return time.flatMap(due ->
        routing
            .ownerOf(event.streamId())
            .map(id -> new DeadlineQueued(id, event.version(), due, due, /* failures= */ 0)));
  }

  /** The same, or the chore that sends a command, for an event that the subscription may miss. */
  public Optional<DeadlineQueued> entryFor(StreamDomainEvent<?> event) {
    return event.payload() instanceof ProcessCommandQueued
        ? Optional.of(TimingWheel.chore(event))
        : deadlineIn(event);
  }

  /** Carries out the entries of a wheel. */
  public Firings.Target targetOf(TimingWheel wheel) {
    return new Firings.Target() {
      @Override
      public boolean isObsolete(DeadlineQueued entry) {
        return entry.failures() == 0 && processes.hasOutlived(entry);
      }

      @Override
      public CompletionStage<Boolean> fire(DeadlineQueued entry, long horizonMillis) {
        if (TimingWheel.isChore(entry)) { // Release a2bd545d also had chores for other streams.
          return routing
              .ownerOf(entry.processId())
              .map(id ->
                  host.<Boolean>throughOutages(() ->
                      queues.sendCommands(
                          id, entry.version(), horizonMillis, host::firesDeadlines)))
              .orElse(completedFuture(true));
        }
        return queues
            .wake(entry, host::firesDeadlines)
            .thenCompose(isDone ->
                isDone && retention.isPresent()
                    ? outbox
                        .limited(() -> retention.get().wake(entry, wheel))
                        .thenApply(done -> true)
                    : completedFuture(isDone));
      }

      @Override
      public String describe(Throwable failure) {
        return StageFailures.besideLog(failure, wheel.store());
      }
    };
  }
}
