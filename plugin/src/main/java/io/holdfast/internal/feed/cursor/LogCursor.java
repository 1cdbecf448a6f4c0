// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.cursor;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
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
import io.holdfast.internal.feed.selection.DecidedRows;
import io.holdfast.internal.feed.selection.EntryFilter;
import io.holdfast.internal.feed.selection.RowSelection;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.feed.verdicts.EntryVerdicts;
import io.holdfast.internal.fence.EntryResolver.Verdict;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.writerlog.KnownWriters;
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
 * The main loop of one feed reader. It reads the logs of all writers, merges their rows, and emits
 * the rows that list batches matching the reader's filter. Later stages fetch the events. It knows
 * neither Pekko nor Cassandra: a {@link Host}, which is {@link CursorSource} or a simulation, runs
 * its steps one at a time.
 *
 * <p>The cursor first validates the reader's offset. Then each demand, response or new row runs
 * {@link #advance}, until the range ends, a read fails or the reader cancels:
 *
 * <ol>
 *   <li>Request the rows that the {@link LogMerge} lacks, through {@link RowReads}.
 *   <li>If there is demand, take rows in the merged order, filter them, and emit them as one list.
 *   <li>If rows are left but none can be taken, handle the cause. For example, row 7 of log A may
 *       wait for row 3 of log B, or for A's row 8, which says whether its batches were
 *       acknowledged. If A has died, {@link UndecidedRows} finds that out instead. {@link Stalls}
 *       reports long waits.
 * </ol>
 */
public final class LogCursor {
  /** The objects that all readers of a node share. */
  public record Node(
      LogCache logs,
      EntryVerdicts verdicts,
      FeedSettings settings,
      Clocks clocks,
      Measurements measurements) {}

  /** Runs the cursor's steps one at a time and asynchronously, and receives its output. */
  public interface Host extends Executor {
    boolean hasDemand();

    void emit(List<WantedRow> rows);

    void complete();

    void fail(Throwable failure);
  }

  /** The most rows that are taken before other work gets the thread. */
  private static final int MAX_ROWS_AT_ONCE = 1_000;

  /** An emitted list is full when its rows have this {@linkplain WantedRow#size size} in sum. */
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
  private final RowReads reads;
  private final Runnable listener = this::wake;

  private final Set<UUID> lookupsInFlight = new HashSet<>(); // writers that findInList looks for

  /** Null until the reader's offset is validated. */
  private @Nullable LogMerge openedMerge;

  private @Nullable TakenRows openedRows;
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
            new DecidedRows(logs, filter::selects),
            node.clocks(),
            node.measurements());
    this.stalls = new Stalls(node, range.end().isPresent(), this::fail, waits);
    this.undecidedRows = new UndecidedRows(node, selection, stalls, this::onAnswer);
    this.lanes = Lanes.ofSlices(filter.slices().min(), filter.slices().max());
    this.reads = new RowReads(node, selection, lanes, this::onAnswer);
  }

  public void start() {
    // Listens before the first read, so that no later row is missed.
    logs.listen(listener, lanes);
    // A range with an end has read the list of writers already.
    CompletionStage<?> listed =
        range.end().isPresent() ? completedFuture(null) : logs.readWriters();
    // The check refuses a foreign offset.
    onAnswer(listed.thenCompose(done -> logs.check(range.begin())), this::readAwaitedAndOpen);
  }

  /** Loads the entries that the offset lists as passed while their events were still missing. */
  private void readAwaitedAndOpen(KnownWriters known) {
    onAnswer(
        selection
            .decided()
            .read(range.begin().decided())
            .thenCompose(
                read -> AwaitedEntries.read(range.begin(), known, logs, selection.filter().keys())),
        awaited -> open(known, awaited));
  }

  private void open(KnownWriters known, List<Awaited> awaited) {
    List<Awaited> wanted =
        awaited.stream().filter(one -> selection.filter().selects(one.entry())).toList();
    selection.awaited().addAll(wanted, Verdict.IN_DOUBT); // Their outcomes must be read again.
    positions.decide(selection.decided().inOffset());
    openedMerge =
        new LogMerge(range.end().map(FeedSnapshot::writers).orElse(known), range, positions);
    openedRows = new TakenRows(node, selection, openedMerge, this::onAnswer);
  }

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
    host.execute(this::advance);
  }

  /** When the stage completes, runs {@code next} on the host, and then {@link #advance}. */
  private <T> void onAnswer(CompletionStage<T> stage, Consumer<T> next) {
    stage.whenComplete((result, failure) ->
        host.execute(() -> {
          if (failure != null) {
            fail(interrupted(Stages.unwrap(failure)));
          } else if (!isStopped) {
            next.accept(result);
            advance();
          }
        }));
  }

  /** Adds the offset at which the reader can resume, unless a row is only partly delivered. */
  private Throwable interrupted(Throwable failure) {
    return failure instanceof StorageException reason && positions.positionInRow() == null
        ? new FeedInterruptedException(
            FeedPosition.of(positions.current()).in(range.storeId()), reason)
        : failure;
  }

  public void advance() {
    LogMerge merge = openedMerge;
    TakenRows rows = openedRows;
    if (merge == null || rows == null || isStopped) {
      return;
    } else if (logs.writers() != merge.writers()) {
      fail(LogCache.listReplaced()); // The object changes only if the stored list is replaced.
      return;
    }
    List<WantedRow> wanted = new ArrayList<>(); // Passing a row adds its wanted batches here.
    if (rows.holdsRow() && !(host.hasDemand() && rows.passHeld(wanted))) {
      return;
    }
    readAll(merge);
    if (host.hasDemand()) {
      undecidedRows.askForAwaited(); // Requests the verdicts of the awaited entries.
    }
    boolean hasOnlySkipped = host.hasDemand() && emitOrSkip(merge, rows, wanted);
    if (rows.holdsRow()) {
      return;
    }
    if (merge.isAtEnd() && undecidedRows.mayEnd()) {
      stop();
      host.complete();
    } else if (hasOnlySkipped) {
      wake(); // Nothing was emitted, so no new demand will run this method.
    } else if (host.hasDemand() && merge.isBehind()) {
      handleBlockedRows(merge);
    }
  }

  /** No row can be taken now. Tells {@link Stalls} why, and sets a timer to check again. */
  private void handleBlockedRows(LogMerge merge) {
    Optional<Duration> recheckDelay = undecidedRows.askForRows(merge); // Resolves overdue rows.
    List<UUID> neededLogs = merge.lacking(); // Another log waits for their next row.
    neededLogs.stream()
        .filter(id -> !reads.inFlight().contains(id))
        .forEach(id -> stalls.notFound(id, merge.nextToRead(id)));
    boolean awaitsAnswer = !reads.inFlight().isEmpty() || !lookupsInFlight.isEmpty();
    if (recheckDelay.isEmpty() && neededLogs.isEmpty() && !awaitsAnswer) {
      stalls.unexplained(positions.current());
    }
    if (!hasTimer) {
      hasTimer = true;
      Duration delay = recheckDelay.orElse(node.settings().settleDelay());
      onAnswer(node.clocks().pause(delay), passed -> hasTimer = false);
    }
  }

  /** Takes rows, and emits the wanted ones. Returns true if it took some, and none was wanted. */
  private boolean emitOrSkip(LogMerge merge, TakenRows rows, List<WantedRow> wanted) {
    boolean hasMoved = undecidedRows.passDecided(merge, rows, wanted); // rows that were overdue
    if (hasMoved && !rows.holdsRow()) {
      readAll(merge);
    }
    long room = Math.min(EMITTED_SIZE, node.settings().maxEventsAhead()) - sizeOf(wanted);
    for (int takenRows = 0;
        takenRows < MAX_ROWS_AT_ONCE && room > 0 && !rows.holdsRow();
        takenRows++) {
      Taken taken = merge.take(reads.inFlight()).orElse(null); // A read may bring an older row.
      if (taken == null) {
        break;
      }
      hasMoved = true;
      int firstAdded = wanted.size();
      undecidedRows.taken(taken.row());
      rows.pass(taken, /* isDecided= */ false, /* missing= */ List.of(), wanted);
      room -= sizeOf(wanted.subList(firstAdded, wanted.size()));
      if (merge.ids().contains(taken.writer())) {
        reads.read(merge, taken.writer());
      } else {
        readAll(merge); // That log is finished, so others may begin.
      }
    }
    if (!wanted.isEmpty()) {
      host.emit(wanted);
    }
    return wanted.isEmpty() && hasMoved;
  }

  private static long sizeOf(List<WantedRow> rows) {
    return rows.stream().mapToLong(WantedRow::size).sum();
  }

  private void readAll(LogMerge merge) {
    merge.update(unknownWriter -> findInList(merge, unknownWriter)); // Opens and finishes logs.
    reads.readAll(merge);
  }

  /** Finds a writer on whose log a row depends, and which this node does not know yet. */
  private void findInList(LogMerge merge, UUID id) {
    if (lookupsInFlight.add(id)) {
      onAnswer(
          logs.find(id),
          found -> {
            lookupsInFlight.remove(id);
            // A writer is listed before it logs, so the range must include this one.
            if (merge.writers().numberOf(id).orElse(0) > range.lastWriter()) {
              fail(
                  new StorageException(
                      "the entry of writer %s in the table 'writers' was deleted and has been made again; read once more"
                          .formatted(id),
                      Effect.NONE));
            }
          });
    }
  }
}
