// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.progress;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.workflows.Engine;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.sending.Outbox;
import io.holdfast.internal.workflows.timers.TimingWheel;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the work of some slices that a restore has undone, although the subscription had passed it.
 * The streams of a backup are from different moments, so it may lack a step, a parked event, or an
 * entry of the {@link TimingWheel}. Use an instance once, and make one call at a time.
 */
final class LostWork {
  private static final int PAGE = 250;

  private final Engine engine;
  private final TimingWheel wheel;
  private final Host host;
  private final SliceRange slices;

  /** By input id, the offers without a step. */
  private final Map<String, Offer> lost = new ConcurrentHashMap<>();

  private final Queue<UnhandledEvents> parked = new ConcurrentLinkedQueue<>();

  private final Map<String, Long> everParkedTo = new HashMap<>();

  LostWork(Engine engine, TimingWheel wheel, Host host, SliceRange slices) {
    this.engine = engine;
    this.wheel = wheel;
    this.host = host;
    this.slices = slices;
  }

  private boolean isOwn(String streamId) {
    int slice = FeedFilter.sliceOf(streamId);
    return slices.min() <= slice && slice <= slices.max();
  }

  /** Checks all offers in the log, and records the events that were parked at these positions. */
  CompletionStage<Void> findInputs(Collection<ProgressLog.Saved> positions) {
    Set<String> ids = positions.stream().map(ProgressLog.Saved::id).collect(Collectors.toSet());
    Map<String, Offer> page = new LinkedHashMap<>(); // The last offer of an input decides.
    Supplier<CompletionStage<Void>> checkPage =
        () -> unlessStopped(() -> Loop.together(page.values(), this::check)).thenRun(page::clear);
    return engine
        .log
        .read(
            ReadStreamOptions.all(),
            record -> {
              ProgressLog.unhandledIn(record, any -> true)
                  .forEach(it -> everParkedTo.merge(it.streamId(), it.toVersion(), Math::max));
              ProgressLog.unhandledIn(record, ids::contains).stream()
                  .filter(it -> isOwn(it.streamId()))
                  .forEach(parked::add);
              ProgressLog.offersIn(record).stream()
                  .filter(it -> isOwn(it.streamId()))
                  .forEach(it -> page.put(it.inputId(), it));
              return page.size() < PAGE
                  ? completedFuture(true)
                  : checkPage.get().thenApply(done -> true);
            })
        .thenCompose(done -> checkPage.get());
  }

  /** An ended process stores no steps, and would ignore the event again. */
  private CompletionStage<?> check(Offer offer) {
    return orIfUnreadable(
            engine
                .processes
                .lacksStep(offer)
                .thenCompose(lacks ->
                    lacks
                        ? engine
                            .processes
                            .load(offer.processId())
                            .thenApply(ProcessState::isRunning)
                        : completedFuture(false)))
        .thenAccept(
            isLost -> lost.compute(offer.inputId(), (id, earlier) -> isLost ? offer : null));
  }

  /** The work of an unreadable process is tried again, so that it fails where operators see it. */
  private static CompletionStage<Boolean> orIfUnreadable(CompletionStage<Boolean> isOwed) {
    return isOwed.exceptionallyCompose(
        failure -> StageFailures.isOutage(failure) ? failedFuture(failure) : completedFuture(true));
  }

  private <T> CompletionStage<T> unlessStopped(Supplier<CompletionStage<T>> work) {
    return host.isStopped()
        ? failedFuture(new UnavailableException("*", "the manager has stopped on this node"))
        : host.throughOutages(work);
  }

  /**
   * Adds each open message to the wheel again. An entry of any age may have been lost in a move.
   */
  CompletionStage<Void> wakeProcesses(FeedOffset from, FormerMarks.Marks marks) {
    FeedFilter filter = engine.routing.processes().filter().slices(slices.min(), slices.max());
    AtomicReference<FeedOffset> next = new AtomicReference<>(from);
    Supplier<CompletionStage<Boolean>> wakePage =
        () -> {
          List<StreamDomainEvent<?>> page = new ArrayList<>();
          Host.Visitor collect =
              (stream, version, event) -> {
                event
                    .filter(it -> engine.entryFor(it).isPresent() && !marks.hasFiredUnseen(it))
                    .ifPresent(page::add);
                return page.size() < PAGE;
              };
          return host.scan(filter, requireNonNull(next.get()), collect)
              .thenCompose(end -> wake(page, marks).thenRun(() -> next.set(end)))
              .thenApply(done -> page.size() >= PAGE);
        };
    return Loop.whileTrue(() -> unlessStopped(wakePage));
  }

  private CompletionStage<Void> wake(List<StreamDomainEvent<?>> events, FormerMarks.Marks marks) {
    Map<String, CompletionStage<ProcessState<?>>> states = new HashMap<>();
    Queue<DeadlineQueued> entries = new ConcurrentLinkedQueue<>();
    return Loop.together(
            events,
            event -> {
              var state =
                  states.computeIfAbsent(
                      engine.routing.ownerOf(event.streamId()).orElseThrow(),
                      engine.processes::load);
              return orIfUnreadable(
                      state.thenApply(
                          it -> StoredMessage.idIn(event.payload()).map(it::isToCome).orElse(true)))
                  .thenAccept(isOpen -> {
                    if (isOpen) {
                      entries.add(engine.entryFor(event).orElseThrow());
                    }
                    if (isOpen
                        && Outbox.isSentBySubscription(
                            event, marks)) { // It would count as discarded.
                      parked.add(
                          new UnhandledEvents(event.streamId(), event.version(), event.version()));
                    }
                  });
            })
        .thenCompose(done -> wheel.add(List.copyOf(entries)));
  }

  /**
   * For a copy, which lacks the marks of discards: an event that was parked and has no step is one.
   */
  List<UnhandledEvents> replaysWithoutDiscards() {
    lost.values().removeIf(it -> it.version() <= everParkedTo.getOrDefault(it.streamId(), 0L));
    return replays();
  }

  /** The events that the manager must get again, the highest versions first. */
  private List<UnhandledEvents> replays() {
    return Stream.concat(
            parked.stream(),
            lost.values().stream()
                .map(it -> new UnhandledEvents(it.streamId(), it.version(), it.version())))
        .sorted(Comparator.comparingLong(UnhandledEvents::fromVersion).reversed())
        .toList();
  }

  /**
   * Leaves out those that are lost themselves, or that the feed delivers after a position anyway.
   */
  CompletionStage<List<UnhandledEvents>> replaysBefore(FeedOffset position) {
    List<UnhandledEvents> all = replays();
    if (all.isEmpty()) {
      return completedFuture(all);
    }
    Map<String, Long> lastPassed = new HashMap<>();
    Host.Visitor ahead =
        (stream, version, event) -> {
          lastPassed.computeIfPresent(stream, (id, last) -> Math.min(last, version - 1));
          return true;
        };
    return Loop.each(
            all.stream().map(UnhandledEvents::streamId).distinct().toList(),
            id ->
                wheel
                    .store()
                    .getStreamVersion(id)
                    .exceptionallyCompose(failure ->
                        StageFailures.isOutage(failure)
                            ? failedFuture(failure)
                            : completedFuture(Long.MAX_VALUE))
                    .thenAccept(last -> lastPassed.put(id, last)))
        .thenCompose(done ->
            host.scan(engine.routing.filter().slices(slices.min(), slices.max()), position, ahead))
        .thenApply(end ->
            all.stream()
                .map(it ->
                    new UnhandledEvents(
                        it.streamId(),
                        it.fromVersion(),
                        Math.min(it.toVersion(), lastPassed.getOrDefault(it.streamId(), 0L))))
                .filter(it -> it.fromVersion() <= it.toVersion())
                .toList());
  }
}
