// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The handler of the durable subscription that drives one {@link ProcessManager}. Thread-safe. It
 * acts on three kinds of events:
 *
 * <ul>
 *   <li>An event of an entity, such as an order, goes to its process as an {@link Input}. The
 *       process only stores its reaction in its own stream, from where the feed brings it back
 *       here.
 *   <li>{@link ProcessCommandQueued}, in the stream of a process: the command is sent now.
 *   <li>{@link ProcessDeadlineSet}, in the stream of a process: the deadline is added to the {@link
 *       TimingWheel}, which stores it until it is due.
 * </ul>
 */
final class Dispatch implements FeedBatchHandler {
  /** Retries a call for as long as it fails because of an outage. */
  interface Retry {
    CompletionStage<?> throughOutages(Supplier<CompletionStage<?>> call);
  }

  private final List<String> entityTypes;
  private final ProcessStreams processes;
  private final TimingWheel wheel;
  private final Retry retry;
  private final Set<String> knownTypes;
  private final FeedBatchHandler eventHandler = FeedBatchHandler.parallel(this::handleOne);

  Dispatch(List<String> entityTypes, ProcessStreams processes, TimingWheel wheel, Retry retry) {
    this.entityTypes = entityTypes;
    this.processes = processes;
    this.wheel = wheel;
    this.retry = retry;
    this.knownTypes = processes.streams().store().knownTypes().keySet();
  }

  FeedFilter filter() {
    return FeedFilter.all()
        .category(
            Stream.concat(entityTypes.stream(), Stream.of(processes.streams().entityType()))
                .toArray(String[]::new));
  }

  @Override
  public CompletionStage<?> handle(List<FeedEvent> events) throws Exception {
    List<DeadlineQueued> deadlines = new ArrayList<>();
    for (FeedEvent item : events) {
      StreamDomainEvent<?> event = item.event();
      if (isOfProcess(event) && event.payload() instanceof ProcessDeadlineSet set) {
        deadlines.add(firstAttempt(event, set.dueMillis()));
      }
    }
    return CompletableFuture.allOf(
        retry.throughOutages(() -> wheel.add(deadlines)).toCompletableFuture(),
        eventHandler.handle(events).toCompletableFuture());
  }

  private DeadlineQueued firstAttempt(StreamDomainEvent<?> event, long dueMillis) {
    return new DeadlineQueued(
        processIdOf(event),
        event.version(),
        dueMillis,
        /* attemptMillis= */ dueMillis,
        /* failures= */ 0);
  }

  private String processIdOf(StreamDomainEvent<?> event) {
    return processes.streams().entityId(event.streamId());
  }

  private boolean isOfProcess(StreamDomainEvent<?> event) {
    return FeedFilter.entityTypeOf(event.streamId()).equals(processes.streams().entityType());
  }

  private CompletionStage<?> handleOne(FeedEvent item) {
    StreamDomainEvent<?> event = item.event();
    if (isOfProcess(event)) {
      return event.payload() instanceof ProcessCommandQueued
          ? retry.throughOutages(() -> processes.deliver(processIdOf(event), event.version()))
          : completedFuture(event);
    }
    Optional<Input.Event> input = inputOf(event);
    if (input.isEmpty() || event.payload() instanceof ErasedPayload) {
      return completedFuture(event);
    }
    boolean serializerListsItsTypes = !knownTypes.isEmpty();
    if (serializerListsItsTypes && !knownTypes.contains(event.type())) {
      throw new ParkEventException(
          "the store's serializer does not know the event type '%s' of stream '%s', so a process might miss it; register a class for it, or drop it with an upcaster"
              .formatted(event.type(), event.streamId()));
    }
    return retry.throughOutages(() -> processes.take(event, input.get()));
  }

  /**
   * Finds the entity of an event. Both {@code Order|17} and {@code Order-17} have the type {@code
   * Order}; their entity ids are {@code 17} and {@code Order-17}. The longest matching type wins.
   *
   * @return empty for a stream such as {@code Order-Line|5}, which the filter for {@code Order}
   *     also selects
   */
  private Optional<Input.Event> inputOf(StreamDomainEvent<?> event) {
    String id = event.streamId();
    int bar = id.indexOf('|');
    char separator = bar < 0 ? '-' : '|';
    String entityId = bar < 0 ? id : id.substring(bar + 1);
    return entityTypes.stream()
        .filter(type -> id.startsWith(type + separator))
        .max(Comparator.comparing(String::length))
        .map(type -> Input.event(type, entityId, event.payload()));
  }
}
