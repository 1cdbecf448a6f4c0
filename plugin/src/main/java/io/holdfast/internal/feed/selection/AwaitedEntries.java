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
 * The writer log entries that one feed reader has passed although their events were missing and may
 * still arrive. Not thread-safe.
 *
 * <p>A single event is logged in parallel with its own write. If the event stays missing, a reader
 * normally rules it out by revoking the writer's ownership of the stream. A reader that cannot
 * write to Cassandra moves on instead, so that it gets the other events.
 *
 * <p>Its offsets then list these entries, so that no late event is lost, even across a restart.
 * Such an event is delivered when it appears in its stream, and at the latest before the stream's
 * next event.
 */
public final class AwaitedEntries {
  public record Awaited(EntryPlace place, UUID writer, LogRow row) {
    public LogEntry entry() {
      return row.entries().get(place.index());
    }
  }

  /** An entry, and the latest finding on whether its event is stored. */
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
        .exceptionallyCompose(failure -> {
          if (!(Stages.unwrap(failure) instanceof ExpiredOffsetException)) {
            return failedFuture(failure);
          }
          return NeededRows.read(logs.queries(), writer, position, sought.exactly())
              .thenCompose(needed ->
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
   * Returns the entries that must be delivered before a row, because the row continues their
   * streams. Suppose event 5 is awaited. If the row logs event 6, even as failed, event 5 must be
   * stored by now. Entries that the row itself logs again are added to {@code relogged} instead.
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
