// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.cursor;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.Stages;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StorageException.Effect;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.feed.common.FeedInterruptedException;
import io.holdfast.internal.feed.common.FeedSettings;
import io.holdfast.internal.feed.common.WaitListener;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.logs.FeedSnapshot;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.order.LogMerge;
import io.holdfast.internal.feed.order.ReadingPositions;
import io.holdfast.internal.feed.selection.AwaitedEntries;
import io.holdfast.internal.feed.selection.AwaitedEntries.Awaited;
import io.holdfast.internal.feed.selection.EntryFilter;
import io.holdfast.internal.feed.selection.RowSelection;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.feed.verdicts.EntryVerdicts;
import io.holdfast.internal.fence.EntryResolver.Verdict;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads all logs for one reader. It sends the requests that its {@link LogMerge} need, and emits
 * the rows that are ready together, except those without any wanted entry. It knows neither Pekko
 * nor Cassandra, so that a simulation can run it. All calls come from its {@link Host}.
 */
public final class LogCursor {
  /** The parts that all readers of a node share. */
  public record Node(
      LogCache logs,
      EntryVerdicts verdicts,
      FeedSettings settings,
      Clocks clocks,
      Measurements measurements) {}

  /** Runs the cursor's steps one at a time, never within the call, and takes its results. */
  public interface Host extends Executor {
    boolean hasDemand();

    void emit(List<WantedRow> rows);

    void complete();

    void fail(Throwable failure);
  }

  /** The most rows that are taken before other work gets the thread. */
  private static final int MAX_ROWS_AT_ONCE = 1_000;

  /** Rows of this {@linkplain WantedRow#size size} are emitted without further ones. */
  private static final int EMITTED_SIZE = 1_000;

  private final Node node;
  private final LogCache logs;
  private final FeedRange range;
  private final Host host;
  private final ReadingPositions positions;
  private final RowSelection selection;
  private final Stalls stalls;
  private final UndecidedRows undecidedRows;
  private final Lanes lanes;
  private final Moment began;
  private final Runnable listener = this::wake;

  // The writers with a request in flight: for rows, for their entry in the list.
  private final Set<UUID> reading = new HashSet<>();
  private final Set<UUID> lookedFor = new HashSet<>();

  /** Null until the beginning is checked. */
  private @Nullable LogMerge opened;

  private boolean hasTimer;
  private boolean isStopped;

  public LogCursor(Node node, EntryFilter filter, FeedRange range, Host host, WaitListener waits) {
    this.node = node;
    this.logs = node.logs();
    this.range = range;
    this.host = host;
    this.positions = new ReadingPositions(range.begin());
    this.selection =
        new RowSelection(
            range.storeId(),
            filter,
            positions,
            new AwaitedEntries(positions),
            node.clocks(),
            node.measurements());
    this.stalls = new Stalls(node, range.end().isPresent(), this::fail, waits);
    this.undecidedRows = new UndecidedRows(node, selection, stalls, this::then);
    this.lanes = Lanes.ofSlices(filter.slices().min(), filter.slices().max());
    this.began = node.clocks().now();
  }

  public void start() {
    // Listens before the first read, so that no later row is missed.
    logs.listen(listener, lanes);
    // The end of a range comes with the writers before it.
    CompletionStage<?> listed =
        range.end().isPresent() ? completedFuture(null) : logs.readWriters();
    then(
        listed.thenCompose(known -> logs.check(range.begin())),
        known ->
            then(AwaitedEntries.read(range.begin(), known, logs), awaited -> open(known, awaited)));
  }

  private void open(KnownWriters known, List<Awaited> awaited) {
    selection
        .awaited()
        .addAll(
            awaited.stream().filter(one -> selection.filter().selects(one.entry())).toList(),
            Verdict.IN_DOUBT);
    opened = new LogMerge(range.end().map(FeedSnapshot::writers).orElse(known), range, positions);
  }

  /** Can be repeated. */
  void stop() {
    isStopped = true;
    logs.forget(listener);
  }

  private void fail(Throwable failure) {
    if (!isStopped) {
      stop();
      host.fail(failure);
    }
  }

  /** May be called by any thread. */
  private void wake() {
    host.execute(this::goOn);
  }

  /** Uses an answer in a step, and goes on. */
  private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
    stage.whenComplete(
        (result, failure) ->
            host.execute(
                () -> {
                  if (failure != null) {
                    fail(interrupted(Stages.unwrap(failure)));
                  } else if (!isStopped) {
                    next.accept(result);
                    goOn();
                  }
                }));
  }

  private Throwable interrupted(Throwable failure) {
    return failure instanceof StorageException reason && positions.usedPart() == null
        ? new FeedInterruptedException(
            FeedPosition.of(positions.current()).in(range.storeId()), reason)
        : failure;
  }

  /** Must be called at each new demand. */
  public void goOn() {
    LogMerge open = opened;
    if (open == null || isStopped) {
      return;
    } else if (logs.writers() != open.writers()) {
      fail(LogCache.listReplaced());
      return;
    }
    readAll(open);
    if (host.hasDemand()) {
      undecidedRows.askForAwaited();
    }
    boolean hasMore = host.hasDemand() && emit(open);
    if (open.isAtEnd() && undecidedRows.mayEnd()) {
      stop();
      host.complete();
    } else if (hasMore) {
      wake();
    } else if (host.hasDemand() && open.isBehind()) {
      waitBehind(open);
    }
  }

  /** The reader wants more, and there are rows, but none can be taken now. */
  private void waitBehind(LogMerge open) {
    Optional<Duration> undecided = undecidedRows.askForRows(open);
    List<UUID> lacking = open.lacking();
    lacking.stream()
        .filter(id -> !reading.contains(id))
        .forEach(id -> stalls.notFound(id, open.nextToRead(id)));
    if (undecided.isEmpty() && lacking.isEmpty() && reading.isEmpty() && lookedFor.isEmpty()) {
      stalls.unexplained(positions.current());
    }
    if (!hasTimer) {
      hasTimer = true;
      then(
          node.clocks().pause(undecided.orElse(node.settings().settleDelay())),
          passed -> hasTimer = false);
    }
  }

  /**
   * Emits the rows that can be taken. Returns whether it has moved on without emitting, so that no
   * demand will follow.
   */
  private boolean emit(LogMerge open) {
    List<WantedRow> rows = new ArrayList<>();
    boolean hasMoved = undecidedRows.passDecided(open, rows);
    if (hasMoved) {
      readAll(open);
    }
    long room = Math.min(EMITTED_SIZE, node.settings().maxEventsAhead());
    for (int count = 0, counted = 0; count < MAX_ROWS_AT_ONCE; count++) {
      while (counted < rows.size()) {
        room -= rows.get(counted++).size();
      }
      Taken taken = room > 0 ? open.take(reading).orElse(null) : null;
      if (taken == null) {
        break;
      }
      hasMoved = true;
      selection.pass(taken, List.of(), open, rows);
      if (open.ids().contains(taken.writer())) {
        read(open, taken.writer());
      } else {
        readAll(open);
      }
    }
    if (!rows.isEmpty()) {
      host.emit(rows);
    }
    return rows.isEmpty() && hasMoved;
  }

  private void readAll(LogMerge open) {
    open.update(id -> lookFor(open, id));
    open.ids().forEach(id -> read(open, id));
  }

  private void lookFor(LogMerge open, UUID id) {
    if (lookedFor.add(id)) {
      then(
          logs.find(id),
          found -> {
            lookedFor.remove(id);
            if (open.writers().numberOf(id).orElse(0) > range.lastWriter()) {
              fail(
                  new StorageException(
                      "the entry of writer %s in the table 'writers' was deleted and has been made again; read once more"
                          .formatted(id),
                      Effect.NONE));
            }
          });
    }
  }

  private void read(LogMerge open, UUID id) {
    if (reading.contains(id) || !open.needsRows(id)) {
      return;
    }
    long next = open.nextToRead(id);
    Optional<List<LogRow>> latest = logs.latest(id, next).filter(lanes::areIn);
    boolean isThere = next < Math.max(open.storedTo(id), logs.storedTo(id));
    if (latest.isPresent() && !(latest.get().isEmpty() && isThere)) {
      open.add(id, latest.get());
      return;
    }
    reading.add(id);
    then(
        logs.readShared(id, next, isThere, began, lanes),
        rows -> {
          reading.remove(id);
          open.add(id, rows);
        });
  }
}
