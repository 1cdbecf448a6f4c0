// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.subscription.handler.DeferredEvents;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.Definition;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.ProcessStreams;
import io.holdfast.internal.workflows.progress.Offer;
import io.holdfast.workflows.WaitingEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets {@code awaitHandled} wait for the step of an event that is one of the {@code WaitingInputs}.
 * Any node may take that step, so it polls the process. Thread-safe.
 *
 * @param heldBy tells what the manager's overdue deadlines wait for, if this node knows
 */
record AwaitedSteps(
    Definition<?, ?> definition,
    Inspection inspection,
    Host host,
    Supplier<Optional<String>> heldBy)
    implements DeferredEvents {
  private static final long MIN_PAUSE_MILLIS = 10;
  private static final long MAX_PAUSE_MILLIS = 250;

  @Override
  public CompletionStage<Optional<String>> await(
      String streamId, long fromVersion, long toVersion, Duration timeout) {
    if (inspection.engine().routing.ownerOf(streamId).isPresent()) {
      return completedFuture(Optional.empty());
    }
    long endNanos = System.nanoTime() + timeout.toNanos();
    AtomicReference<@Nullable List<Offer>> known = new AtomicReference<>();
    Supplier<CompletionStage<List<Offer>>> look =
        () -> {
          List<Offer> open = known.get();
          return (open == null ? offersOf(streamId, fromVersion, toVersion) : completedFuture(open))
              .thenCompose(this::stillWaiting)
              .thenApply(rest -> {
                known.set(rest);
                return rest;
              });
        };
    return poll(look, endNanos)
        .thenCompose(done -> {
          List<Offer> rest = requireNonNull(known.get());
          return rest.isEmpty() ? completedFuture(Optional.empty()) : explain(rest.get(0));
        });
  }

  /** Looks until nothing waits or the time is up. An outage fails only the last look. */
  private CompletionStage<Void> poll(Supplier<CompletionStage<List<Offer>>> look, long endNanos) {
    AtomicLong pauseMillis = new AtomicLong(MIN_PAUSE_MILLIS);
    LongSupplier leftMillis = () -> TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
    BooleanSupplier hasTime = () -> leftMillis.getAsLong() > 0 && !host.isStopped();
    return Loop.whileTrue(() ->
        StageFailures.caught(look)
            .thenApply(rest -> !rest.isEmpty() && hasTime.getAsBoolean())
            .exceptionallyCompose(failure ->
                StageFailures.isOutage(failure) && hasTime.getAsBoolean()
                    ? completedFuture(true)
                    : failedFuture(failure))
            .thenCompose(goesOn -> {
              long pause = pauseMillis.getAndUpdate(it -> Math.min(2 * it, MAX_PAUSE_MILLIS));
              return goesOn
                  ? trueAfter(Math.min(pause, leftMillis.getAsLong()))
                  : completedFuture(false);
            }));
  }

  private CompletionStage<Boolean> trueAfter(long millis) {
    return CompletableFuture.supplyAsync(
        () -> true,
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, host.executor()));
  }

  /**
   * An event that is deleted, erased or unreadable no longer names its process, but its offer does.
   */
  private CompletionStage<List<Offer>> offersOf(String streamId, long fromVersion, long toVersion) {
    Engine engine = inspection.engine();
    return Reads.all(
            engine.routing.processes().store(), streamId, Reads.versions(fromVersion, toVersion))
        .thenApply(events -> {
          boolean isWhole =
              events.stream().anyMatch(it -> it.version() == fromVersion)
                  && events.stream()
                      .noneMatch(it -> it.payload() instanceof ErasedPayload || it.isRedacted());
          return Optional.of(events).filter(any -> isWhole).map(this::route);
        })
        .exceptionallyCompose(failure ->
            StageFailures.isOutage(failure)
                ? failedFuture(failure)
                : completedFuture(Optional.empty()))
        .thenCompose(routed ->
            routed.isPresent()
                ? completedFuture(routed.get())
                : engine.inputs.offersOf(streamId, fromVersion, toVersion));
  }

  private List<Offer> route(List<StreamDomainEvent<?>> events) {
    return events.stream()
        .flatMap(event ->
            inspection
                .engine()
                .routing
                .inputOf(event)
                .flatMap(definition.manager()::processIdOf)
                .stream()
                .map(id -> Offer.of(event, id, /* afterVersion= */ 0)))
        .toList();
  }

  /** A process that no longer runs will ignore its waiting events. */
  private CompletionStage<List<Offer>> stillWaiting(List<Offer> offers) {
    ProcessStreams processes = inspection.engine().processes;
    Map<String, ProcessState<?>> states = new ConcurrentHashMap<>();
    return Loop.together(
            offers.stream().map(Offer::processId).distinct().toList(),
            id -> processes.load(id).thenAccept(state -> states.put(id, state)))
        .thenApply(done ->
            offers.stream()
                .filter(it -> {
                  ProcessState<?> state = requireNonNull(states.get(it.processId()));
                  return state.isRunning()
                      && state.awaits(processes.envelopeId(it.processId(), it.inputId()));
                })
                .toList());
  }

  private CompletionStage<Optional<String>> explain(Offer offer) {
    return inspection
        .waitingEvents(offer.processId())
        .thenApply(all ->
            all.stream()
                .filter(
                    it -> it.streamId().equals(offer.streamId()) && it.version() == offer.version())
                .findFirst()
                .map(WaitingEvent::waitsFor)
                .orElse("earlier messages"))
        .thenApply(reason ->
            Optional.of(
                "event %s waits in process '%s' for %s%s"
                    .formatted(
                        offer.version(),
                        offer.processId(),
                        reason,
                        heldBy
                            .get()
                            .map(it -> ". The manager's overdue deadlines wait for " + it)
                            .orElse(""))));
  }
}
