// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The parts that read and write the streams of one manager. They have no threads of their own. */
final class Engine {
  final Routing routing;
  final ManagerStart start;
  final ProcessStreams processes;
  final Refusals refusals;
  final Outbox outbox;

  private final ProcessManager<?, ?> manager;
  private final Host host;

  /**
   * @param worked runs after each attempt to deliver a message
   * @throws IllegalArgumentException if a command of the manager could not be sent
   */
  Engine(
      ProcessManager<?, ?> manager,
      Routing routing,
      Targets targets,
      InstantSource clock,
      Host host,
      Runnable worked) {
    EventStore store = routing.processes().store();
    this.manager = manager;
    this.routing = routing;
    this.host = host;
    this.start = new ManagerStart(manager, routing, host);
    this.processes = new ProcessStreams(manager, routing.processes(), targets);
    this.refusals = new Refusals(manager, processes, store);
    CommandDelivery delivery = new CommandDelivery(processes, targets, refusals, clock);
    this.outbox = new Outbox(processes, delivery, start, host, worked);
  }

  /** Gives the event of an entity to its process, if it has one. */
  CompletionStage<?> take(StreamDomainEvent<?> event, ManagerStart.Marks marks) {
    Optional<Input.Event> input =
        routing
            .inputOf(event)
            .filter(it -> !marks.precedesFunction(event, manager.inputTypeOf(it)));
    return input.isEmpty() ? completedFuture(event) : processes.take(event, input.get());
  }

  /** Carries out an entry of the {@link TimingWheel}. Completes with false if it must wait. */
  CompletionStage<Boolean> fire(DeadlineQueued entry) {
    if (!TimingWheel.isChore(entry)) {
      return outbox.fire(entry, host::firesDeadlines);
    }
    String streamId = entry.processId();
    Optional<String> sender = routing.ownerOf(streamId);
    return host.throughOutages(
        () ->
            sender.isPresent()
                ? outbox.sendAll(sender.get(), host::firesDeadlines)
                : settleIfPassed(streamId, entry.version()));
  }

  /** An event has failed. It and those behind it may be discarded, which leaves no other trace. */
  private CompletionStage<Boolean> settleIfPassed(String streamId, long first) {
    return routing
        .processes()
        .store()
        .getStreamVersion(streamId)
        .thenCompose(
            last ->
                last < first // A restore has lost the event.
                    ? completedFuture(true)
                    : isPassed(streamId, last)
                        .thenCompose(
                            isPassed ->
                                isPassed
                                    ? processes.receipts.settle(streamId, first, last)
                                    : completedFuture(false)));
  }

  private CompletionStage<Boolean> isPassed(String streamId, long last) {
    return host.isHandled(streamId, last)
        .thenCompose(
            isHandled ->
                isHandled
                    ? host.unhandled()
                        .thenApply(
                            all -> all.stream().noneMatch(it -> it.streamId().equals(streamId)))
                    : completedFuture(false));
  }
}
