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
 * The handler of a manager's durable subscription. The events of entities become inputs. The
 * messages in the streams of the processes are delivered, or put into the wheel until their time.
 * Thread-safe.
 */
final class Dispatch implements FeedBatchHandler {
  /** Makes a call again until it has an outcome that is no outage. */
  interface Retry {
    CompletionStage<?> throughOutages(Supplier<CompletionStage<?>> call);
  }

  private final List<String> entityTypes;
  private final ProcessStreams processes;
  private final TimingWheel wheel;
  private final Retry retry;
  private final Set<String> knownTypes;
  private final FeedBatchHandler each = FeedBatchHandler.parallel(this::handleOne);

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
      if (isOwn(event) && event.payload() instanceof ProcessDeadlineSet set) {
        String processId = processes.streams().entityId(event.streamId());
        long due = set.dueMillis();
        deadlines.add(new DeadlineQueued(processId, event.version(), due, due, 0));
      }
    }
    return CompletableFuture.allOf(
        retry.throughOutages(() -> wheel.add(deadlines)).toCompletableFuture(),
        each.handle(events).toCompletableFuture());
  }

  private boolean isOwn(StreamDomainEvent<?> event) {
    return FeedFilter.entityTypeOf(event.streamId()).equals(processes.streams().entityType());
  }

  private CompletionStage<?> handleOne(FeedEvent item) {
    StreamDomainEvent<?> event = item.event();
    if (isOwn(event)) {
      return event.payload() instanceof ProcessCommandQueued
          ? retry.throughOutages(
              () ->
                  processes.deliver(
                      processes.streams().entityId(event.streamId()), event.version()))
          : completedFuture(event);
    }
    Optional<Input.Event> input = inputOf(event);
    if (input.isEmpty() || event.payload() instanceof ErasedPayload) {
      return completedFuture(event);
    } else if (!knownTypes.isEmpty() && !knownTypes.contains(event.type())) {
      throw new ParkEventException(
          "the store's serializer does not know the event type '%s' of stream '%s', so a process might miss it; register a class for it, or drop it with an upcaster"
              .formatted(event.type(), event.streamId()));
    }
    return retry.throughOutages(() -> processes.take(event, input.get()));
  }

  /** The category {@code Order} of the filter also selects {@code Order-Line|5}. */
  private Optional<Input.Event> inputOf(StreamDomainEvent<?> event) {
    String id = event.streamId();
    int bar = id.indexOf('|');
    return entityTypes.stream()
        .filter(type -> id.startsWith(type + (bar < 0 ? '-' : '|')))
        .max(Comparator.comparing(String::length))
        .map(type -> Input.event(type, id.substring(bar + 1), event.payload()));
  }
}
