// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.intake;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.intake.Arrivals.Routed;
import io.holdfast.internal.workflows.process.Definition;
import io.holdfast.internal.workflows.process.ProcessDecider;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.ProcessStreams;
import io.holdfast.internal.workflows.process.Routing;
import io.holdfast.internal.workflows.progress.FormerMarks;
import io.holdfast.internal.workflows.progress.Offer;
import io.holdfast.internal.workflows.progress.ProgressLog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Gives the events of entities to their processes, each once. Thread-safe.
 *
 * <p>The subscription repeats the events after its last position. A step has the id of its input as
 * a command id, so its process recognizes a repeat. If the process has been deleted or is very
 * long, the earlier {@link Offer} says where to look for the step instead.
 */
public final class Inputs {
  /** Takes the events of a batch whose offers are stored. */
  public interface Batch {
    CompletionStage<?> take(StreamDomainEvent<?> event);

    /** Whether one of the events goes to a process. */
    boolean concerns(String processId);

    /** Must succeed before the events count as handled. */
    CompletionStage<?> finish();
  }

  private final Definition<?, ?> definition;
  private final Routing routing;
  private final ProcessStreams processes;
  private final ProgressLog log;
  private final RecentOffers recent;
  private final Arrivals arrivals;
  private final Host host;

  /** When an instance last began on this node. Release a2bd545d has had no later event. */
  private volatile long beganMillis = Long.MAX_VALUE;

  public Inputs(
      Definition<?, ?> definition,
      Routing routing,
      ProcessStreams processes,
      ProgressLog log,
      Arrivals arrivals,
      Host host) {
    this.definition = definition;
    this.routing = routing;
    this.processes = processes;
    this.log = log;
    this.recent = new RecentOffers(log, host.executor());
    this.arrivals = arrivals;
    this.host = host;
  }

  public void began(long timeMillis) {
    beganMillis = timeMillis;
  }

  /** Finds the processes of some events, and stores the offers with one append. */
  public CompletionStage<Batch> offer(List<FeedEvent> items, FormerMarks.Marks marks) {
    List<StreamDomainEvent<?>> events =
        items.stream().<StreamDomainEvent<?>>map(FeedEvent::event).toList();
    return offer(events, marks, new Arrivals.Batch(items, host));
  }

  private CompletionStage<Batch> offer(
      List<StreamDomainEvent<?>> events, FormerMarks.Marks marks, Arrivals.Batch shared) {
    Map<String, Routed> routed = new LinkedHashMap<>();
    events.forEach(
        event -> route(event, marks).ifPresent(it -> routed.putIfAbsent(Offer.idOf(event), it)));
    Map<String, ProcessStreams.Seen> seen = new ConcurrentHashMap<>();
    Function<Routed, ProcessStreams.Seen> processOf =
        it -> requireNonNull(seen.get(it.processId()));
    Set<String> fresh = ConcurrentHashMap.newKeySet();
    Batch batch =
        new Batch() {
          @Override
          public CompletionStage<?> take(StreamDomainEvent<?> event) {
            String id = Offer.idOf(event);
            Routed it = routed.get(id);
            if (it == null || shared.isWaiting(it.processId(), id)) {
              return completedFuture(false);
            }
            ProcessState<?> before = processOf.apply(it).state();
            if (!before.commands().isEmpty()
                && before.awaits(processes.envelopeId(it.processId(), id))) {
              shared.addWaiting(it.processId(), event); // A crash may have prevented its copy.
            } else if (fresh.contains(id)) {
              return takeFresh(
                  it, processOf.apply(it), () -> runFrom(id, routed, fresh), marks, shared);
            }
            return processes.confirm(it.processId());
          }

          @Override
          public boolean concerns(String processId) {
            return seen.containsKey(processId);
          }

          @Override
          public CompletionStage<?> finish() {
            return arrivals.copyWaiting(shared);
          }
        };
    return Loop.together(
            routed.values().stream().map(Routed::processId).distinct().toList(),
            id -> processes.see(id).thenAccept(process -> seen.put(id, process)))
        .thenCompose(done ->
            seen.values().stream().allMatch(ProcessStreams.Seen::knowsAllSteps)
                ? recent.readLatestOnce()
                : recent.catchUp())
        .thenCompose(done ->
            Loop.together(
                routed.entrySet(),
                it ->
                    isFresh(it.getValue(), marks)
                        .thenApply(isFresh -> isFresh && fresh.add(it.getKey()))))
        .thenCompose(done ->
            log.add(
                routed.entrySet().stream()
                    .filter(it -> fresh.contains(it.getKey()))
                    .map(Map.Entry::getValue)
                    .map(it ->
                        Offer.of(it.event(), it.processId(), processOf.apply(it).beforeNextStep()))
                    .toList()))
        .thenApply(done -> batch);
  }

  private Optional<Routed> route(StreamDomainEvent<?> event, FormerMarks.Marks marks) {
    return routing
        .inputOf(event)
        .filter(input -> !marks.precedesFunction(event, definition.inputTypeOf(input)))
        .flatMap(input ->
            definition.manager().processIdOf(input).map(id -> new Routed(event, input, id)));
  }

  private CompletionStage<Boolean> isFresh(Routed it, FormerMarks.Marks marks) {
    StreamDomainEvent<?> event = it.event();
    // An operator has reopened the past, whose offers are gone. A step may be anywhere in its
    // process.
    boolean isReopened = marks.firstVersion() > 1 && event.timestamp() <= marks.firstMillis();
    boolean mayHaveFormerOffers =
        isReopened || (!marks.builds().isEmpty() && event.timestamp() <= beganMillis);
    List<Offer> earlier =
        isReopened
            ? List.of(Offer.of(event, it.processId(), /* afterVersion= */ 0))
            : recent.of(Offer.idOf(event));
    return Loop.allPass(earlier, processes::lacksStep)
        .thenCompose(isFresh ->
            isFresh && mayHaveFormerOffers
                ? processes.formerOffers.allow(event, processes::lacksStep)
                : completedFuture(isFresh));
  }

  /** An event, and the next ones of its stream as long as they are fresh and go to its process. */
  private static List<StreamDomainEvent<?>> runFrom(
      String inputId, Map<String, Routed> routed, Set<String> fresh) {
    Routed first = requireNonNull(routed.get(inputId));
    return routed.entrySet().stream()
        .dropWhile(it -> !it.getKey().equals(inputId))
        .filter(it -> it.getValue().event().streamId().equals(first.event().streamId()))
        .takeWhile(it ->
            fresh.contains(it.getKey()) && it.getValue().processId().equals(first.processId()))
        .<StreamDomainEvent<?>>map(it -> it.getValue().event())
        .toList();
  }

  private CompletionStage<?> takeFresh(
      Routed it,
      ProcessStreams.Seen process,
      Supplier<List<StreamDomainEvent<?>>> run,
      FormerMarks.Marks marks,
      Arrivals.Batch shared) {
    return arrivals
        .take(it, process, run, shared)
        .thenApply(done -> true)
        .exceptionallyCompose(failure ->
            StageFailures.unwrap(failure) instanceof ProcessDecider.OutdatedException
                ? offer(
                        shared.isBlocked(it.processId()) ? run.get() : List.of(it.event()),
                        marks,
                        shared)
                    .thenCompose(again -> again.take(it.event()))
                    .thenApply(done -> true)
                : failedFuture(failure));
  }

  /** The recent offers of some events, for a caller that can no longer read these. */
  public CompletionStage<List<Offer>> offersOf(String streamId, long fromVersion, long toVersion) {
    return recent
        .catchUp()
        .thenApply(done ->
            recent.matching(it ->
                it.streamId().equals(streamId)
                    && fromVersion <= it.version()
                    && it.version() <= toVersion));
  }
}
