// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.DamageException;
import io.holdfast.internal.Stages;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StorageException.Effect;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.offset.UsedPart;
import io.holdfast.internal.fence.LastRowResolver;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all logs for one reader. It takes the rows in the order of {@link MergedLogs} and drops the
 * entries that the reader does not want. It emits the rows that are ready together, except those
 * without any wanted entry.
 *
 * <p>Each log is read a little ahead. Logs that have ended are begun a few at a time: the oldest
 * first, and those that other logs wait for. A log costs nothing until it is begun.
 */
final class LogReader extends GraphStage<SourceShape<List<WantedRow>>> {
  private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);

  /** A log is read further when at most this many of its rows are left. */
  private static final int ROWS_AHEAD = 30;

  /**
   * The most ended logs that are read at a time. More are begun, all together, when only {@link
   * #FEW_ENDED_LOGS} are left.
   */
  private static final int MAX_ENDED_LOGS = 64;

  private static final int FEW_ENDED_LOGS = 32;

  /** The most rows that are taken before other work gets the thread. */
  private static final int MAX_ROWS_AT_ONCE = 1_000;

  /** Rows of this {@linkplain WantedRow#size size} are emitted without further ones. */
  private static final int EMITTED_SIZE = 1_000;

  /**
   * The part of the feed to read.
   *
   * @param storeId of the store whose feed it is
   * @param end where to end in each log, and the last writer to read; empty for a feed without end
   */
  record FeedRange(String storeId, LogPositions begin, Optional<FeedSnapshot> end) {
    long lastWriter() {
      return end.map(FeedSnapshot::lastWriter).orElse(Long.MAX_VALUE);
    }

    Optional<Long> endOf(UUID writer) {
      return end.map(snapshot -> snapshot.positions().get(writer));
    }
  }

  private final Outlet<List<WantedRow>> out = Outlet.create("LogReader.out");
  private final SourceShape<List<WantedRow>> shape = SourceShape.of(out);

  private final Logs logs;
  private final LastRowResolver lastRows;
  private final FeedSettings settings;
  private final Clocks clocks;
  private final Measurements measurements;
  private final EntryFilter filter;
  private final FeedRange range;

  LogReader(
      Logs logs,
      LastRowResolver lastRows,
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

  /** The last row of a log, which may stay the last one. */
  private static final class Unsettled {
    final long position;
    final Moment since;
    boolean asking;
    boolean reported;

    Unsettled(long position, Moment since) {
      this.position = position;
      this.since = since;
    }
  }

  private final class Logic extends TimerGraphStageLogic {
    private final MergedLogs merged = new MergedLogs(this::isFinished);

    /** The logs that are being read, with the numbers of their writers. */
    private final Map<UUID, Long> open = new HashMap<>();

    private final Set<UUID> reading = new HashSet<>();
    private final Map<UUID, Unsettled> unsettled = new HashMap<>();

    /** Writers that rows refer to and that are not in the list yet. */
    private final Set<UUID> lookedFor = new HashSet<>();

    private final ReadingPositions positions = new ReadingPositions(range.begin());

    /** All ended logs of writers below this number have been begun. */
    private long nextEnded = RegisteredWriter.FIRST_NUMBER;

    private KnownWriters writers = logs.writers();
    private final Moment began = clocks.now();
    private boolean begun;

    /** The rows that were taken in the current step. */
    private final List<WantedRow> wantedRows = new ArrayList<>();

    private long wantedSize;

    private final AsyncCallback<Runnable> callback = createAsyncCallback(Runnable::run);
    private final Runnable listener = this::onMoreToRead;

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
      logs.listen(listener);
      then(
          logs.readWriters().thenCompose(known -> logs.check(range.begin())),
          known -> {
            writers = range.end().map(FeedSnapshot::writers).orElse(known);
            positions.begun().forEach(this::begin);
            beginLiving(RegisteredWriter.FIRST_NUMBER);
            UsedPart part = positions.usedPart();
            if (part != null && positions.unread().contains(part.writer())) {
              begin(part.writer());
            }
            begun = true;
            goOn();
          });
    }

    @Override
    public void postStop() {
      logs.forget(listener);
    }

    @Override
    public void onTimer(Object key) {
      goOn();
    }

    private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
      stage.whenComplete(
          (result, failure) ->
              callback.invoke(
                  () -> {
                    if (failure == null) {
                      next.accept(result);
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

    /** May be called by any thread. */
    private void onMoreToRead() {
      callback.invoke(this::goOn);
    }

    private void goOn() {
      if (!begun) {
        return;
      }
      if (logs.writers() != writers) {
        failStage(Logs.listReplaced());
        return;
      }
      addWriters();
      readAhead();
      boolean progress = true;
      for (int rows = 0; progress && rows < MAX_ROWS_AT_ONCE; rows++) {
        boolean isFull = wantedSize >= Math.min(EMITTED_SIZE, settings.maxEventsAhead());
        progress = isAvailable(out) && !isFull && takeNext();
      }
      emit();
      if (isAtEnd()) {
        completeStage();
      } else if (progress) {
        callback.invoke(this::goOn);
      } else if (isAvailable(out)) {
        settleLastRows();
      }
    }

    private void emit() {
      if (!wantedRows.isEmpty()) {
        push(out, List.copyOf(wantedRows));
        wantedRows.clear();
        wantedSize = 0;
      }
    }

    private void addWriters() {
      long last = Math.min(writers.last(), range.lastWriter());
      long first = positions.nextWriter();
      if (last >= first) {
        positions.addWriters(last);
        beginLiving(first);
      }
    }

    private void beginLiving(long first) {
      for (RegisteredWriter writer : writers.living(first, positions.nextWriter())) {
        if (positions.unread().contains(writer.number())) {
          begin(writer.number());
        }
      }
    }

    private void beginAwaited() {
      for (UUID id : merged.awaited()) {
        OptionalLong number = writers.numberOf(id);
        if (number.isEmpty() && lookedFor.add(id)) {
          then(logs.find(id), found -> found(id));
        } else if (positions.unread().contains(number.orElse(0))) {
          begin(number.getAsLong());
        }
      }
    }

    private void found(UUID id) {
      lookedFor.remove(id);
      if (writers.numberOf(id).orElse(0) > range.lastWriter()) {
        failStage(
            new StorageException(
                "the entry of writer %s in the table 'writers' was deleted and has been made again; read once more"
                    .formatted(id),
                Effect.NONE));
      } else {
        goOn();
      }
    }

    private void beginEnded() {
      long reading =
          open.entrySet().stream()
              .filter(log -> writers.get(log.getValue()).end().isPresent())
              .filter(log -> !merged.isAtEnd(log.getKey()))
              .count();
      if (reading > FEW_ENDED_LOGS) {
        return;
      }
      OptionalLong next = nextUnread();
      for (; next.isPresent() && reading < MAX_ENDED_LOGS; next = nextUnread()) {
        nextEnded = next.getAsLong() + 1;
        if (begin(next.getAsLong())) {
          reading++;
        }
      }
    }

    private OptionalLong nextUnread() {
      return positions.unread().ceiling(nextEnded);
    }

    /** Begins to read a log. Returns false if it is being read already or has nothing to read. */
    private boolean begin(long number) {
      UUID id = writers.get(number).id();
      if (open.containsKey(id)) {
        return false;
      }
      merged.add(id, positions.of(number));
      range.endOf(id).ifPresent(end -> merged.endAt(id, end));
      open.put(id, number);
      finishIfAtEnd(id);
      return open.containsKey(id);
    }

    /** Only for logs that are not open. */
    private boolean isFinished(UUID id) {
      return positions.isFinished(writers.numberOf(id).orElse(Long.MAX_VALUE));
    }

    private boolean isAtEnd() {
      return range.end().isPresent()
          && nextUnread().isEmpty()
          && open.keySet().stream().allMatch(merged::isAtEnd);
    }

    /** Returns whether there was a row to take. */
    private boolean takeNext() {
      UsedPart used = positions.usedPart();
      Optional<Taken> taken = used == null ? take() : finishRow(used);
      taken.ifPresent(this::use);
      return taken.isPresent();
    }

    private Optional<Taken> take() {
      // A log that is still being read may turn out to have the oldest row.
      return reading.stream()
              .anyMatch(writer -> open.containsKey(writer) && merged.ahead(writer) == 0)
          ? Optional.empty()
          : merged.take();
    }

    /**
     * Takes the row of which a part has been used before all others. It was final or settled when
     * that part was used.
     */
    private Optional<Taken> finishRow(UsedPart part) {
      UUID id = writers.get(part.writer()).id();
      return open.containsKey(id) ? merged.take(id) : Optional.empty();
    }

    private void use(Taken taken) {
      UUID id = taken.writer();
      long number = numberOf(id);
      unsettled.remove(id);
      measurements.add(Quantity.FEED_ROWS, 1);
      List<EntryPart> wanted = wanted(taken);
      LogPositions before = wanted.isEmpty() ? null : positions.current();
      positions.use(number, taken.row().position());
      finishIfAtEnd(id);
      if (open.containsKey(id)) {
        readAhead(id);
      } else {
        readAhead();
      }
      if (before != null) {
        if (measurements.isBound()) {
          measurements.add(
              Quantity.FEED_DELAY,
              Math.max(0, clocks.wall().millis() - taken.row().loggedAt().toEpochMilli()));
        }
        EntryPart last = wanted.get(wanted.size() - 1);
        UsedPart event = new UsedPart(number, last.index(), last.entry().lastSequenceNr());
        FeedOffset after =
            FeedPosition.afterRow(range.storeId(), positions.current(), before.at(event));
        WantedRow row =
            new WantedRow(offsetsInRow(number, before), after, wanted, copies(taken, wanted));
        wantedRows.add(row);
        wantedSize += row.size();
      }
    }

    private static int copies(Taken taken, List<EntryPart> wanted) {
      int copies = 0;
      if (wanted.stream().anyMatch(part -> part.entry().copy() != null)) {
        for (LogEntry entry : taken.row().entries()) {
          copies += entry.copy() == null ? 0 : 1;
        }
      }
      return copies;
    }

    private WantedRow.Offsets offsetsInRow(long writer, LogPositions before) {
      return (part, sequenceNr) ->
          FeedPosition.of(before.at(new UsedPart(writer, part.index(), sequenceNr)))
              .in(range.storeId());
    }

    private long numberOf(UUID id) {
      Long number = open.get(id);
      if (number == null) {
        throw new IllegalStateException("the log of writer %s is not open".formatted(id));
      }
      return number;
    }

    private List<EntryPart> wanted(Taken taken) {
      UsedPart used = positions.usedPart();
      List<EntryPart> wanted = new ArrayList<>();
      taken.forEach(
          (entry, index) -> {
            long from = entry.firstSequenceNr();
            if (used != null && index <= used.entry()) {
              from = index < used.entry() ? Long.MAX_VALUE : used.sequenceNr() + 1;
            }
            if (filter.wants(entry, from)) {
              wanted.add(new EntryPart(entry, index, from));
            }
          });
      return wanted;
    }

    private void finishIfAtEnd(UUID id) {
      long number = numberOf(id);
      if (positions.of(number) >= endOf(number)) {
        merged.finish(id);
        open.remove(id);
        positions.finish(number);
      }
    }

    private long endOf(long number) {
      return writers.get(number).end().orElse(Long.MAX_VALUE);
    }

    private void readAhead() {
      List.copyOf(open.keySet()).forEach(this::finishIfAtEnd);
      beginEnded();
      beginAwaited();
      open.keySet().forEach(this::readAhead);
    }

    private void readAhead(UUID id) {
      long next = merged.nextToRead(id);
      if (reading.contains(id) || merged.ahead(id) > ROWS_AHEAD || next >= endOf(numberOf(id))) {
        return;
      }
      Optional<List<LogRow>> latest = logs.latest(id, next);
      boolean isThere =
          next < range.endOf(id).orElse(0L)
              || next < writers.get(numberOf(id)).end().orElse(0L)
              || next < logs.storedTo(id);
      if (latest.isPresent() && !(latest.get().isEmpty() && isThere)) {
        merged.read(id, latest.get());
        return;
      }
      reading.add(id);
      then(
          logs.readShared(id, next, isThere, began),
          rows -> {
            reading.remove(id);
            if (rows.isEmpty() && isThere) {
              failStage(
                  new DamageException(
                      null,
                      "row %s of the log of writer %s is not in the table 'commit_log' any more; run 'holdfast verify' for the remedy, or begin with FeedOffset.streamsFirst, which needs no earlier rows, or later, with FeedOffset.since"
                          .formatted(next, id)));
              return;
            }
            if (open.containsKey(id)) {
              merged.read(id, rows);
            }
            goOn();
          });
    }

    /**
     * Settles rows that have been the last ones of their logs for a while, by looking at their
     * streams.
     */
    private void settleLastRows() {
      unsettled.keySet().retainAll(open.keySet());
      UsedPart first = positions.usedPart();
      for (Map.Entry<UUID, Long> log : Map.copyOf(open).entrySet()) {
        UUID id = log.getKey();
        if (first != null && first.writer() != log.getValue()) {
          continue;
        }
        Optional<LogRow> row = merged.unsettled(id);
        if (row.isEmpty()) {
          unsettled.remove(id);
          continue;
        }
        long position = row.get().position();
        Unsettled last = unsettled.get(id);
        if (last == null || last.position != position) {
          last = new Unsettled(position, clocks.now());
          unsettled.put(id, last);
        }
        long waited = clocks.nanosSince(last.since);
        if (waited < settings.settleDelay().toNanos() || last.asking) {
          scheduleOnce(id, settings.settleDelay());
        } else {
          settle(id, row.get(), last, waited);
        }
      }
    }

    private void settle(UUID id, LogRow row, Unsettled last, long waited) {
      last.asking = true;
      then(
          lastRows.settle(row),
          voided -> {
            last.asking = false;
            if (!open.containsKey(id) || merged.unsettled(id).filter(row::equals).isEmpty()) {
              return;
            }
            if (voided.isEmpty()) {
              waitForClaim(id, row, last, waited);
            } else if (isAvailable(out)) {
              use(merged.settle(id, voided.get()));
              emit();
              goOn();
            }
          });
    }

    private void waitForClaim(UUID id, LogRow row, Unsettled last, long waited) {
      if (waited < settings.settleTimeout().toNanos()) {
        scheduleOnce(id, settings.settleDelay());
        return;
      }
      String problem =
          String.format(
              Locale.ROOT,
              "row %d of the log of writer %s is the last one, and one of its streams (of %s) has been claimed by another writer for more than %,d ms (%s); whether its last events are part of its history is not decided. A node that reads the stream completes that claim within a minute; try again",
              row.position(),
              id,
              row.entries().stream().map(LogEntry::persistenceId).limit(10).toList(),
              settings.settleTimeout().toMillis(),
              settings.settleTimeoutPath());
      if (range.end().isPresent()) {
        failStage(new StorageException(problem, Effect.NONE));
        return;
      }
      if (!last.reported) {
        last.reported = true;
        LOG.warn("The feed waits: {}", problem);
      }
      scheduleOnce(id, Duration.ofSeconds(1));
    }
  }
}
