// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.ForeignOffsetException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.EntryPlace;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.order.ReadingPositions;
import io.holdfast.internal.feed.summary.NeededRows;
import io.holdfast.internal.feed.summary.SoughtKeys;
import io.holdfast.internal.fence.EntryResolver.Verdict;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The early entries that one reader has passed without their events. An early entry is logged while
 * its event is in flight. If the event stays missing, a reader normally rules it out by revoking
 * the writer. A reader that cannot write goes on instead, to get the other events.
 *
 * <p>That reader's offsets name these entries, so no event is lost that arrives later. Such an
 * event is delivered when its stream shows it, and at the latest before the stream's next one. Not
 * thread-safe.
 */
public final class AwaitedEntries {
  public record Awaited(EntryPlace place, UUID writer, LogRow row) {
    public LogEntry entry() {
      return row.entries().get(place.index());
    }
  }

  /** With the latest finding on whether the entry's event is stored. */
  private record Known(Awaited awaited, Verdict verdict) {}

  private final ReadingPositions positions; // writes the awaited entries into offsets
  private final Map<EntryPlace, Known> entries = new LinkedHashMap<>();

  public AwaitedEntries(ReadingPositions positions) {
    this.positions = positions;
  }

  /** Reads the entries that an offset names, each row once. The result has the offset's order. */
  public static CompletionStage<List<Awaited>> read(
      LogPositions offset, KnownWriters writers, LogCache logs, SoughtKeys sought) {
    Map<List<Long>, CompletionStage<Optional<LogRow>>> rows = new HashMap<>();
    List<Awaited> found = new ArrayList<>();
    CompletionStage<?> all = completedFuture(null);
    for (EntryPlace place : offset.awaited()) {
      UUID writer = writers.get(place.writer()).id();
      List<Long> rowKey = List.of(place.writer(), place.position());
      CompletionStage<Optional<LogRow>> read =
          rows.computeIfAbsent(rowKey, key -> readRow(logs, writer, place.position(), sought));
      all =
          all.thenCombine(
              read,
              (before, row) ->
                  row.isPresent() && found.add(entryAt(place, writer, row.get(), offset)));
    }
    return all.thenApply(done -> found);
  }

  /** Empty if the row is deleted, and had nothing for the reader. */
  private static CompletionStage<Optional<LogRow>> readRow(
      LogCache logs, UUID writer, long position, SoughtKeys sought) {
    return logs.readRow(writer, position)
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure -> {
              if (!(Stages.unwrap(failure) instanceof ExpiredOffsetException)) {
                return failedFuture(failure);
              }
              return NeededRows.read(logs.queries(), writer, position, sought.exactly())
                  .thenCompose(
                      needed ->
                          needed.next(position) > position
                              ? completedFuture(Optional.<LogRow>empty())
                              : failedFuture(failure));
            });
  }

  private static Awaited entryAt(EntryPlace place, UUID writer, LogRow row, LogPositions offset) {
    if (place.index() >= row.entries().size()) {
      throw new ForeignOffsetException(
          FeedPosition.of(offset),
          "awaits entry %s in row %s of writer %s, but this feed has no such entry"
              .formatted(place.index(), place.position(), place.writer()));
    }
    return new Awaited(place, writer, row);
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  public boolean contains(EntryPlace place) {
    return entries.containsKey(place);
  }

  public void addAll(List<Awaited> more, Verdict verdict) {
    more.forEach(one -> entries.put(one.place(), new Known(one, verdict)));
    positions.await(entries.keySet());
  }

  void remove(Awaited one) {
    entries.remove(one.place());
    positions.await(entries.keySet());
  }

  /** Records a new verdict, unless the entry is awaited no more. */
  public void update(Awaited one, Verdict verdict) {
    if (verdict == Verdict.VOID) {
      remove(one);
    } else {
      entries.replace(one.place(), new Known(one, verdict));
    }
  }

  /** The entries whose last verdict matches. */
  public List<Awaited> with(Predicate<Verdict> verdict) {
    return entries.isEmpty()
        ? List.of()
        : entries.values().stream()
            .filter(one -> verdict.test(one.verdict()))
            .map(Known::awaited)
            .toList();
  }

  /**
   * Returns the entries that must be delivered before a row. Adds those to {@code relogged} that
   * the row logs again, and so delivers itself. Suppose event 5 is awaited. If the row logs event
   * 6, even in a void entry, event 5 must be stored by now, and is due.
   */
  List<Awaited> overtakenBy(Taken taken, List<Awaited> relogged) {
    LogRow row = taken.row();
    List<Awaited> due = new ArrayList<>();
    for (Awaited one : with(any -> true)) {
      if (one.writer().equals(taken.writer()) && one.place().position() == row.position()) {
        continue; // An entry's own row does not overtake it.
      }
      long awaitedSequenceNr = one.entry().lastSequenceNr();
      Predicate<LogEntry> endsAtOrAfter =
          other ->
              other.lastSequenceNr() >= awaitedSequenceNr
                  && other.persistenceId().equals(one.entry().persistenceId());
      Stream<LogEntry> valid = taken.entries().values().stream().filter(endsAtOrAfter);
      Stream<LogEntry> validOrVoid =
          Stream.concat(row.entries().stream(), row.adopted().stream()).filter(endsAtOrAfter);
      if (valid.anyMatch(other -> other.firstSequenceNr() <= awaitedSequenceNr)) {
        relogged.add(one); // A batch of the row contains the awaited event.
      } else if (validOrVoid.anyMatch(other -> other.firstSequenceNr() > awaitedSequenceNr)) {
        due.add(one); // A batch of the row follows it.
      }
    }
    return due;
  }
}
