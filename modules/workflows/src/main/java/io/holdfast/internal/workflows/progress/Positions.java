// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.progress;

import static io.holdfast.internal.workflows.common.WarningSummary.LOG;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.handler.PositionLog;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.workflows.Engine;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.WarningSummary;
import io.holdfast.internal.workflows.progress.ProgressLog.Saved;
import io.holdfast.internal.workflows.timers.TimingWheel;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Makes a manager's past final: <b>a reset resumes at the last position in the {@link
 * ProgressLog}.</b> So no build gets an event again that an earlier one has taken, ignored, or not
 * even read. Of the events before the position, only the {@link LostWork} is replayed. Thread-safe.
 */
public final class Positions implements PositionLog {
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long TRIM_INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(30);

  /** The feed orders the events of different nodes only roughly by their times. */
  private static final long TIME_MARGIN_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private final Engine engine;
  private final TimingWheel wheel;
  private final Host host;
  private final FirstStart firstStart;
  private final WarningSummary failures = new WarningSummary();

  /** By slice, the time of the last event that this node has handled. */
  private final NavigableMap<Integer, Long> passedMillis = new ConcurrentSkipListMap<>();

  private record Save(long nanos, List<UnhandledEvents> unhandled) {}

  private final Map<SliceRange, Save> lastSaves = new ConcurrentHashMap<>();
  private volatile long workedNanos = System.nanoTime();
  private volatile long trimmedMillis;

  public Positions(Engine engine, TimingWheel wheel, Host host, FirstStart firstStart) {
    this.firstStart = firstStart;
    this.engine = engine;
    this.wheel = wheel;
    this.host = host;
  }

  @Override
  public CompletionStage<?> beforeFirstStart() {
    return firstStart.check();
  }

  public void passed(List<FeedEvent> events) {
    if (events.stream().anyMatch(it -> !it.event().streamId().endsWith(ProgressLog.SUFFIX))) {
      workedNanos = System.nanoTime();
    }
    events.forEach(
        it -> passedMillis.put(FeedFilter.sliceOf(it.event().streamId()), it.event().timestamp()));
  }

  /**
   * The filter for {@code Order} selects the log of {@code Order-Expiry}, so each save could cause
   * the next.
   */
  private boolean isEcho(Save last, Save next) {
    return last.nanos() - workedNanos > QUIET_NANOS
        && TimeUnit.NANOSECONDS.toMillis(next.nanos() - last.nanos()) < TRIM_INTERVAL_MILLIS
        && last.unhandled().equals(next.unhandled());
  }

  @Override
  public CompletionStage<?> save(Position position) {
    Save save = new Save(System.nanoTime(), position.unhandled());
    Save last = lastSaves.get(position.slices());
    if (last != null && isEcho(last, save)) {
      return completedFuture(true);
    }
    return engine
        .start
        .marks()
        .thenCompose(marks ->
            timeOf(position.slices())
                .thenCompose(
                    time -> engine.log.add(position, marks.firstVersion(), time.orElse(0L))))
        .thenAccept(now -> {
          if (lastSaves.put(position.slices(), save) == null) {
            engine.inputs.began(now);
          } else if (position.slices().min() == 0
              && Math.abs(now - trimmedMillis) > TRIM_INTERVAL_MILLIS) {
            trimmedMillis = now;
            trim();
          }
        })
        .whenComplete((done, failure) -> {
          if (failure != null && !host.isStopped()) {
            failures.warn(
                "The position of '%s' is not saved, and will be retried".formatted(name()),
                failure);
          }
        });
  }

  private void trim() {
    engine
        .log
        .trim()
        .exceptionally(failure -> {
          failures.warn(
              "Old progress records of '%s' will be deleted later".formatted(name()), failure);
          return null;
        });
  }

  private String name() {
    return engine.routing.processes().entityType();
  }

  private CompletionStage<Optional<Long>> timeOf(SliceRange slices) {
    Optional<Long> own =
        passedMillis.subMap(slices.min(), slices.max() + 1).values().stream().max(Long::compare);
    return own.isPresent()
        ? completedFuture(own)
        : engine.log.latest(slices, any -> completedFuture(true)).thenApply(Positions::earliest);
  }

  private static Optional<Long> earliest(Map<SliceRange, Saved> positions) {
    return positions.values().stream().map(Saved::passedMillis).min(Long::compare);
  }

  @Override
  public CompletionStage<Optional<Resumption>> resume(Restart restart) {
    lastSaves.remove(restart.slices());
    return engine
        .start
        .reload()
        .thenCompose(marks ->
            (restart.isFromStart() && marks.firstVersion() == 1
                    ? engine.log.requireNotDeleted()
                    : completedFuture(true))
                .thenCompose(done -> resume(restart, marks)));
  }

  /**
   * A backup may have a position, but not yet the place in the feed. An earlier one then counts,
   * but not the beginning, which is also a place in every copy.
   */
  private CompletionStage<Optional<Resumption>> resume(Restart restart, FormerMarks.Marks marks) {
    Map<Saved, FeedOffset> offsets = new HashMap<>();
    AtomicBoolean lacksLater = new AtomicBoolean();
    Function<Saved, CompletionStage<Boolean>> isInFeed =
        saved ->
            saved.start() != marks.firstVersion()
                ? completedFuture(false)
                : restart
                    .resolve()
                    .apply(saved.bookmark())
                    .thenApply(found -> {
                      found.ifPresentOrElse(
                          offset -> offsets.put(saved, offset), () -> lacksLater.set(true));
                      return lacksLater.get() ? isPastBeginning(found) : found.isPresent();
                    });
    return engine
        .log
        .latest(restart.slices(), isInFeed)
        .thenCompose(latest -> {
          if (latest.isEmpty()) {
            return restart.isFromStart()
                ? prepareWholeReplay(restart, marks).thenApply(done -> Optional.empty())
                : hasPast().thenCompose(hasPast -> beginAt(restart, marks, /* wakes= */ hasPast));
          }
          Map<SliceRange, FeedOffset> parts = new HashMap<>();
          latest.forEach((slices, saved) -> parts.put(slices, requireNonNull(offsets.get(saved))));
          FeedOffset position = FeedOffset.merge(parts);
          boolean isRestored =
              latest.values().stream()
                  .anyMatch(it -> !it.hasStoreIdOf(requireNonNull(offsets.get(it))));
          return goesBack(restart, position)
              .thenCompose(goesBack ->
                  goesBack
                      ? resumeAt(position, latest.values(), restart, marks)
                      : beginAt(restart, marks, /* wakes= */ isRestored));
        });
  }

  /**
   * Whether the log or the wheel has deleted records, which going back in time does not bring back.
   * A new manager has none, and need not read the whole store.
   */
  private CompletionStage<Boolean> hasPast() {
    List<String> streams = new ArrayList<>(wheel.allStreamIds());
    streams.add(engine.log.streamId());
    AtomicBoolean hasDeleted = new AtomicBoolean();
    return Loop.together(
            streams,
            id ->
                wheel
                    .store()
                    .getStreamInfo(id)
                    .thenApply(it -> hasDeleted.compareAndSet(false, it.firstVersion() > 1)))
        .thenApply(done -> hasDeleted.get());
  }

  /**
   * Begins at the restart's own offset.
   *
   * @param wakes whether a restore may have lost the entries of open messages from before it
   */
  private CompletionStage<Optional<Resumption>> beginAt(
      Restart restart, FormerMarks.Marks marks, boolean wakes) {
    if (!wakes) {
      return completedFuture(Optional.empty());
    }
    return wakeAndResume(
        new LostWork(engine, wheel, host, restart.slices()), restart.offset(), restart, marks);
  }

  private static boolean isPastBeginning(Optional<FeedOffset> found) {
    return found.isPresent() && !found.get().equals(FeedOffset.beginning());
  }

  /** False for a rescale, and for a forced reset that skips events: their first event is ahead. */
  private CompletionStage<Boolean> goesBack(Restart restart, FeedOffset position) {
    if (restart.isFromStart()) {
      return completedFuture(true);
    }
    FeedFilter filter =
        engine.routing.filter().slices(restart.slices().min(), restart.slices().max());
    Map<String, Long> first = new HashMap<>();
    Host.Visitor recordFirst =
        (stream, version, event) -> {
          first.put(stream, version);
          return false;
        };
    return host.scan(filter, restart.offset(), recordFirst)
        .thenCompose(end ->
            first.isEmpty()
                ? completedFuture(end)
                : host.scan(
                    filter, position, (stream, version, event) -> !first.remove(stream, version)))
        .thenApply(end -> !first.isEmpty());
  }

  private CompletionStage<Optional<Resumption>> resumeAt(
      FeedOffset position, Collection<Saved> saved, Restart restart, FormerMarks.Marks marks) {
    LOG.info(
        "'{}' was reset. It looks for work that a restore has lost, and then resumes at {}",
        name(),
        position);
    LostWork lost = new LostWork(engine, wheel, host, restart.slices());
    return lost.findInputs(saved)
        .thenCompose(done -> wakeAndResume(lost, position, restart, marks));
  }

  private static CompletionStage<Optional<Resumption>> wakeAndResume(
      LostWork lost, FeedOffset position, Restart restart, FormerMarks.Marks marks) {
    FeedOffset beforeAllSteps =
        restart.isFromStart() ? restart.offset() : FeedOffset.streamsFirst();
    return lost.wakeProcesses(beforeAllSteps, marks)
        .thenCompose(done -> lost.replaysBefore(position))
        .thenApply(replays -> Optional.of(new Resumption(position, replays)));
  }

  /**
   * A new manager and one of an earlier release have no position. In a copy, none is in the feed.
   */
  private CompletionStage<?> prepareWholeReplay(Restart restart, FormerMarks.Marks marks) {
    SliceRange all = FeedFilter.all().sliceRange();
    Function<Saved, CompletionStage<Boolean>> isOfOtherFeed =
        saved ->
            saved.start() == marks.firstVersion()
                ? restart
                    .resolve()
                    .apply(saved.bookmark())
                    .thenApply(found -> !isPastBeginning(found))
                : completedFuture(false);
    return engine
        .log
        .latest(all, isOfOtherFeed)
        .<Object>thenCompose(latest -> {
          if (latest.isEmpty()) {
            return startAddedFunctions(restart, marks).thenApply(done -> true);
          }
          long until = earliest(latest).orElseThrow() - TIME_MARGIN_MILLIS;
          LOG.warn(
              "The feed has none of the positions of '{}', so it skips the events up to {}",
              name(),
              Instant.ofEpochMilli(until));
          LostWork lost = new LostWork(engine, wheel, host, all);
          return lost.findInputs(latest.values())
              .thenCompose(done -> lost.wakeProcesses(FeedOffset.streamsFirst(), marks))
              .thenCompose(done -> engine.start.markByTime(until, lost.replaysWithoutDiscards()))
              .thenApply(done -> true);
        });
  }

  private CompletionStage<?> startAddedFunctions(Restart restart, FormerMarks.Marks marks) {
    if (marks.builds().isEmpty()) {
      return completedFuture(true);
    }
    LongSummaryStatistics steps = new LongSummaryStatistics();
    Host.Visitor recordStep =
        (stream, version, event) -> {
          event.ifPresent(step -> steps.accept(step.timestamp()));
          return true;
        };
    return host.scan(
            engine
                .routing
                .processes()
                .filter()
                .slices(restart.slices().min(), restart.slices().max()),
            restart.offset(),
            recordStep)
        .thenCompose(end -> engine.start.startAddedFunctions(marks, steps.getMax()));
  }
}
