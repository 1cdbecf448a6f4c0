// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.states;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.DurableStateStorage;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.states.DurableStateRow;
import io.holdfast.internal.cassandra.states.StoredState;
import io.holdfast.internal.cassandra.table.PersistenceIdPages;
import io.holdfast.internal.feed.common.FeedSettings;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.offset.StreamPlace;
import io.holdfast.internal.feed.selection.SelectedEntry;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Reads the durable states that have changed. Thread-safe.
 *
 * <p>Every write is logged before it is made. At the entry for revision 5, the reader reads the
 * state. It delivers revision 5 or a later one. If it finds 4, the write is on its way, or its node
 * has died. The reader waits for it, and finally {@linkplain DurableStateStorage#decide refuses}
 * it. So it never passes an entry whose write takes effect later.
 *
 * <p>A reader that begins has a position in each log. It reads all stored states first, and then
 * the logs. A write that is logged in row 7 could take effect after its state was read. So the
 * positions first move back to where all earlier writes are certain: made, or ruled out.
 */
public final class StateReads {
  /** The most states that one reader reads at a time; each may be large. */
  private static final int PARALLEL_READS = 8;

  /** How many entries of logs a reader knows before it reads their states. */
  private static final int ENTRIES_AHEAD = 1_000;

  /** A position after all rows, so that no reader moves back to it. */
  private static final long NO_REWIND = Long.MAX_VALUE;

  private static final Backoff PAUSES = Backoff.ofMillis(10, 1_000);

  /** For this number of ids, a reader leaves out changes that it has delivered already. */
  private static final int REMEMBERED_STATES = 10_000;

  private final ActorSystem system;
  private final CassandraStorage storage;
  private final DurableStateStorage states;
  private final LogCache logs;
  private final FeedSettings settings;
  private final Clocks clocks;

  public StateReads(
      ActorSystem system,
      CassandraStorage storage,
      DurableStateStorage states,
      LogCache logs,
      FeedSettings settings,
      Clocks clocks) {
    this.system = system;
    this.storage = storage;
    this.states = states;
    this.logs = logs;
    this.settings = settings;
    this.clocks = clocks;
  }

  /**
   * Reads the stored states, if the range begins with them, and then the changes.
   *
   * @param logRows reads the entries of the filter from the logs
   */
  public Source<StateChange, NotUsed> read(
      StateFilter filter,
      FeedRange range,
      Function<FeedRange, Source<List<WantedRow>, NotUsed>> logRows) {
    return Source.lazyCompletionStageSource(() -> new Run(filter, range, logRows).changes())
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  /** The first position of a log that may have a write whose outcome is not certain. */
  private record Uncertain(RegisteredWriter writer, long from) {
    LogPositions rewind(LogPositions positions) {
      return positions.withLogFrom(writer.number(), from, writer.end().orElse(Long.MAX_VALUE));
    }
  }

  private CompletionStage<Uncertain> firstUncertain(RegisteredWriter writer) {
    boolean isRetired = writer.end().isPresent();
    CompletionStage<Long> logEnd =
        isRetired ? completedFuture(writer.end().getAsLong()) : storage.readLogEnd(writer.id());
    return logEnd
        .thenCompose(end -> readLastRow(writer, end))
        .thenApply(last -> last.isEmpty() ? NO_REWIND : uncertainFrom(last.get(0)))
        .thenApply(from -> new Uncertain(writer, from));
  }

  private CompletionStage<List<LogRow>> readLastRow(RegisteredWriter writer, long end) {
    boolean isEmpty = end == LogRow.FIRST_POSITION;
    return isEmpty ? completedFuture(List.of()) : storage.readLog(writer.id(), end - 1);
  }

  /** A writer lets retention delete a row only when its writes are certain. */
  private static long uncertainFrom(LogRow last) {
    long certainTo = last.deletableTo();
    boolean isAllCertain = certainTo == last.position() && last.entries().isEmpty();
    boolean isOfEarlierBuild = certainTo == 0;
    return isAllCertain || isOfEarlierBuild ? NO_REWIND : certainTo;
  }

  private final class Run {
    /** A logged write, the offset after it, and when the reader met it. */
    private record Write(LogEntry entry, FeedOffset offset, Moment met) {}

    private final StateFilter filter;
    private final FeedRange range;
    private final Function<FeedRange, Source<List<WantedRow>, NotUsed>> logRows;
    private final Use use;

    /** The latest revisions that the reader has delivered, or left out because of the filter. */
    private final Map<String, Long> passed = new RecentEntries<>(REMEMBERED_STATES);

    Run(
        StateFilter filter,
        FeedRange range,
        Function<FeedRange, Source<List<WantedRow>, NotUsed>> logRows) {
      this.filter = filter;
      this.range = range;
      this.logRows = logRows;
      this.use = range.end().isPresent() ? Use.byConsumer() : Use.bySubscriber();
    }

    CompletionStage<Source<StateChange, NotUsed>> changes() {
      // For states, an offset's place in the streams names the last state that was read.
      StreamPlace place = range.begin().streams(); // Null unless stored states are still to read.
      if (place == null) {
        return completedFuture(readLogged(range));
      }
      return logs.readWriters()
          .thenCompose(known -> logs.check(range.begin())) // refuses a foreign offset
          .thenCompose(writers ->
              rewindIfNew(place, writers)
                  .thenCompose(positions -> storedThenLogged(place, positions, writers)));
    }

    private CompletionStage<Source<StateChange, NotUsed>> storedThenLogged(
        StreamPlace place, LogPositions positions, KnownWriters writers) {
      Source<StateChange, ?> logged =
          Source.lazyCompletionStageSource(() -> afterStored(positions, writers));
      boolean isNew = place.equals(StreamPlace.BEGINNING);
      return states
          .readIds(isNew ? Optional.empty() : Optional.of(place.persistenceId()))
          .thenApply(ids -> readStored(ids, place, positions).concatLazy(logged));
    }

    /** Moves a new reader back to where the outcome of all earlier writes is certain. */
    private CompletionStage<LogPositions> rewindIfNew(StreamPlace place, KnownWriters writers) {
      LogPositions begin = range.begin();
      if (!place.equals(StreamPlace.BEGINNING)) {
        return completedFuture(begin);
      }
      return Stages.on(
          system.dispatcher(),
          Source.fromJavaStream(
                  () -> LongStream.rangeClosed(LogPositions.FIRST_WRITER, writers.last()).boxed())
              .mapAsync(settings.maxParallelReads(), number -> firstUncertain(writers.get(number)))
              .runFold(begin, (positions, uncertain) -> uncertain.rewind(positions), system));
    }

    private Source<StateChange, NotUsed> readStored(
        PersistenceIdPages ids, StreamPlace place, LogPositions positions) {
      return ids.ids()
          .filter(id -> filter.ids().includesStream(id) && !id.equals(place.persistenceId()))
          .mapAsync(PARALLEL_READS, id -> states.read(id, use).thenApply(StoredState::latest))
          .filter(this::passAndSelect)
          .map(state -> new StateChange(state, offsetAfter(state, positions)));
    }

    private FeedOffset offsetAfter(DurableStateRow state, LogPositions positions) {
      StreamPlace place = new StreamPlace(state.persistenceId(), state.revision());
      return FeedPosition.of(positions.withStreams(place)).in(range.storeId());
    }

    private CompletionStage<Source<StateChange, NotUsed>> afterStored(
        LogPositions positions, KnownWriters writers) {
      return logs.readWriters()
          .thenApply(now -> {
            if (now != writers) { // The object changes only if the stored list is replaced.
              throw LogCache.listReplaced();
            }
            return readLogged(
                new FeedRange(range.storeId(), positions.withoutStreams(), range.end()));
          });
    }

    private Source<StateChange, NotUsed> readLogged(FeedRange from) {
      return logRows
          .apply(from)
          .mapConcat(rows -> rows)
          .mapConcat(row -> writes(row, clocks.now()))
          // Writes that do not come, because their node has died, are awaited together.
          .buffer(ENTRIES_AHEAD, OverflowStrategy.backpressure())
          .filter(write -> !isPassed(write.entry()))
          .mapAsync(PARALLEL_READS, this::awaitOutcome)
          .filter(change -> passAndSelect(change.state()));
    }

    private static List<Write> writes(WantedRow row, Moment met) {
      List<Write> writes = new ArrayList<>(row.entries().size());
      for (SelectedEntry part : row.entries()) {
        boolean isLast = writes.size() == row.entries().size() - 1;
        long revision = part.fromSequenceNr();
        FeedOffset after = isLast ? row.after() : row.offsets().after(part, revision);
        writes.add(new Write(part.entry(), after, met));
      }
      return writes;
    }

    private boolean isPassed(LogEntry write) {
      return passed.getOrDefault(write.persistenceId(), 0L) >= write.firstSequenceNr();
    }

    /** Records the revision as passed. Returns whether it is new, and the filter wants it. */
    private boolean passAndSelect(DurableStateRow state) {
      long before = passed.getOrDefault(state.persistenceId(), 0L);
      if (state.revision() <= before) {
        return false;
      }
      passed.put(state.persistenceId(), state.revision());
      return filter.includes(state);
    }

    /** Waits for a write while it is the state's next revision. If it is not made, refuses it. */
    private CompletionStage<StateChange> awaitOutcome(Write write) {
      LogEntry entry = write.entry();
      long replacedRevision = entry.firstSequenceNr() - 1; // An entry's number is its revision.
      return new Polling(clocks, PAUSES, settings.settleTimeout(), system.dispatcher())
          .until(
              write.met(),
              () -> states.read(entry.persistenceId(), use),
              now -> now.isDecided(entry) || now.latest().revision() != replacedRevision)
          .thenCompose(now ->
              now.isDecided(entry) ? completedFuture(now.latest()) : states.decide(entry, use))
          .thenApply(state -> new StateChange(state, write.offset()));
    }
  }
}
