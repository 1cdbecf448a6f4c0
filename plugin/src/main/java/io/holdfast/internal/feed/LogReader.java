// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.DamageException;
import io.holdfast.internal.Stages;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StorageException.Effect;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.metrics.Measurements;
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
import java.util.function.Consumer;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.jspecify.annotations.Nullable;

/**
 * Reads all logs for one reader. It sends the requests that its {@link OpenLogs} need, and emits
 * the rows that are ready together, except those without any wanted entry.
 */
final class LogReader extends GraphStage<SourceShape<List<WantedRow>>> {
  private static final String SETTLE_TIMER = "settle";

  /** The most rows that are taken before other work gets the thread. */
  private static final int MAX_ROWS_AT_ONCE = 1_000;

  /** Rows of this {@linkplain WantedRow#size size} are emitted without further ones. */
  private static final int EMITTED_SIZE = 1_000;

  private final Outlet<List<WantedRow>> out = Outlet.create("LogReader.out");
  private final SourceShape<List<WantedRow>> shape = SourceShape.of(out);

  private final Logs logs;
  private final LastRows lastRows;
  private final FeedSettings settings;
  private final Clocks clocks;
  private final Measurements measurements;
  private final EntryFilter filter;
  private final FeedRange range;

  LogReader(
      Logs logs,
      LastRows lastRows,
      FeedSettings settings,
      Clocks clocks,
      Measurements measurements,
      EntryFilter filter,
      FeedRange range) {
    this.logs = logs;
    this.lastRows = lastRows;
    this.settings = settings;
    this.clocks = clocks;
    this.measurements = measurements;
    this.filter = filter;
    this.range = range;
  }

  @Override
  public SourceShape<List<WantedRow>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic {
    private final ReadingPositions positions = new ReadingPositions(range.begin());
    private final RowSelection selection =
        new RowSelection(range.storeId(), filter, positions, clocks, measurements);
    private final UnsettledRows unsettled = new UnsettledRows(settings, clocks);
    private final Lanes lanes = Lanes.ofSlices(filter.slices().min(), filter.slices().max());
    private final Moment began = clocks.now();
    private final AsyncCallback<Runnable> callback = createAsyncCallback(Runnable::run);
    private final Runnable listener = this::wake;

    // The writers with a request in flight: for rows, for a verdict, for their entry in the list.
    private final Set<UUID> reading = new HashSet<>();
    private final Set<UUID> settling = new HashSet<>();
    private final Set<UUID> lookedFor = new HashSet<>();

    /** Null until the beginning is checked. */
    private @Nullable OpenLogs opened;

    Logic() {
      super(shape);
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              goOn();
            }
          });
    }

    @Override
    public void preStart() {
      // Listens before the first read, so that no later row is missed.
      logs.listen(listener, lanes);
      // The end of a range comes with the writers before it.
      CompletionStage<?> listed =
          range.end().isPresent() ? completedFuture(null) : logs.readWriters();
      then(
          listed.thenCompose(known -> logs.check(range.begin())),
          known ->
              opened =
                  new OpenLogs(
                      range.end().map(FeedSnapshot::writers).orElse(known), range, positions));
    }

    @Override
    public void postStop() {
      logs.forget(listener);
    }

    @Override
    public void onTimer(Object key) {
      goOn();
    }

    /** May be called by any thread. */
    private void wake() {
      callback.invoke(this::goOn);
    }

    /** Uses an answer in this stage, and goes on. */
    private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
      stage.whenComplete(
          (result, failure) ->
              callback.invoke(
                  () -> {
                    if (failure == null) {
                      next.accept(result);
                      goOn();
                    } else {
                      failStage(interrupted(Stages.unwrap(failure)));
                    }
                  }));
    }

    private Throwable interrupted(Throwable failure) {
      return failure instanceof StorageException reason && positions.usedPart() == null
          ? new FeedInterruptedException(
              FeedPosition.of(positions.current()).in(range.storeId()), reason)
          : failure;
    }

    private void goOn() {
      OpenLogs open = opened;
      if (open == null || isClosed(out)) {
        return;
      } else if (logs.writers() != open.writers()) {
        failStage(Logs.listReplaced());
        return;
      }
      readAll(open);
      boolean hasMore = isAvailable(out) && emit(open);
      if (open.isAtEnd()) {
        completeStage();
      } else if (hasMore) {
        wake();
      } else if (isAvailable(out)) {
        unsettled.retain(open.ids());
        open.ids().forEach(id -> open.unsettled(id).ifPresent(row -> settleWhenDue(open, id, row)));
      }
    }

    /**
     * Emits the rows that can be taken. Returns whether it has moved on without emitting, so that
     * no demand will follow.
     */
    private boolean emit(OpenLogs open) {
      List<WantedRow> rows = new ArrayList<>();
      long size = 0;
      int count = 0;
      for (;
          count < MAX_ROWS_AT_ONCE && size < Math.min(EMITTED_SIZE, settings.maxEventsAhead());
          count++) {
        Taken taken = open.take(reading).orElse(null);
        if (taken == null) {
          break;
        }
        Optional<WantedRow> wanted = selection.pass(taken, open);
        wanted.ifPresent(rows::add);
        size += wanted.map(WantedRow::size).orElse(0L);
        if (open.ids().contains(taken.writer())) {
          read(open, taken.writer());
        } else {
          readAll(open);
        }
      }
      if (!rows.isEmpty()) {
        push(out, rows);
      }
      return rows.isEmpty() && count > 0;
    }

    private void readAll(OpenLogs open) {
      open.update(id -> lookFor(open, id));
      open.ids().forEach(id -> read(open, id));
    }

    private void lookFor(OpenLogs open, UUID id) {
      if (lookedFor.add(id)) {
        then(
            logs.find(id),
            found -> {
              lookedFor.remove(id);
              if (open.writers().numberOf(id).orElse(0) > range.lastWriter()) {
                failStage(
                    new StorageException(
                        "the entry of writer %s in the table 'writers' was deleted and has been made again; read once more"
                            .formatted(id),
                        Effect.NONE));
              }
            });
      }
    }

    private void read(OpenLogs open, UUID id) {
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
            if (rows.isEmpty() && isThere) {
              failStage(
                  new DamageException(
                      null,
                      "row %s of the log of writer %s is not in the table 'commit_log' any more; run 'holdfast verify' for the remedy, or begin with FeedOffset.streamsFirst, which needs no earlier rows, or later, with FeedOffset.since"
                          .formatted(next, id)));
            }
          });
    }

    private void settleWhenDue(OpenLogs open, UUID id, LogRow row) {
      Duration left = unsettled.remaining(id, row);
      if (!left.isZero() && !open.isReadWhole(id)) {
        if (!isTimerActive(SETTLE_TIMER)) {
          scheduleOnce(SETTLE_TIMER, left);
        }
      } else if (settling.add(id)) {
        then(lastRows.settle(id, row), voided -> settled(open, id, row, voided));
      }
    }

    private void settled(OpenLogs open, UUID id, LogRow row, Optional<Set<Integer>> voided) {
      settling.remove(id);
      if (!isAvailable(out) || open.unsettled(id).filter(row::equals).isEmpty()) {
        return;
      }
      if (voided.isPresent()) {
        selection
            .pass(open.settle(id, voided.get()), open)
            .ifPresent(wanted -> push(out, List.of(wanted)));
      } else {
        unsettled.undecided(id, row, range.end().isPresent()).ifPresent(this::failStage);
      }
    }
  }
}
