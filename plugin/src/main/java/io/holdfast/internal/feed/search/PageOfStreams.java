// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.Tables;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.feed.offset.StreamPlace;
import io.holdfast.internal.feed.search.SearchCursor.InStreams;
import io.holdfast.internal.feed.start.StreamGroups;
import io.holdfast.internal.feed.start.StreamReads.FoundStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;

/** Reads one page of the scan of all streams, in the order of their tokens. Use it once. */
final class PageOfStreams {
  private static final int MAX_STREAMS = 1_000;

  /** Small, because the groups that were read ahead are discarded at the end of the page. */
  private static final int GROUP_SIZE = 16;

  private final CassandraStorage storage;
  private final StreamRows streams;
  private final SearchQuery query;
  private final ExaminedRows rows;
  private final InStreams begin;

  // These change in one stage at a time.
  private StreamPlace after;
  private int streamCount;

  PageOfStreams(CassandraStorage storage, SearchQuery query, ExaminedRows rows, InStreams begin) {
    this.storage = storage;
    this.streams = new StreamRows(storage);
    this.query = query;
    this.rows = rows;
    this.begin = begin;
    this.after = begin.after();
  }

  CompletionStage<SearchPage<EventRow>> read(Tables tables, ActorSystem system) {
    return new StreamGroups(
            storage, tables, Use.byNode(), query.filter()::includesStream, GROUP_SIZE)
        .read(begin.after())
        .mapConcat(group -> group)
        .mapAsync(GROUP_SIZE, this::settle)
        .mapAsync(1, stream -> isFull() ? completedFuture(false) : examine(stream))
        .takeWhile(goesOn -> goesOn)
        .run(system)
        .thenApplyAsync(done -> page(), system.dispatcher());
  }

  private boolean isFull() {
    return rows.isFull() || streamCount >= MAX_STREAMS;
  }

  private CompletionStage<FoundStream> settle(StreamGroups.Stream stream) {
    return stream.settled().complete()
        ? completedFuture(new FoundStream(stream, stream.settled()))
        : streams
            .settled(stream.persistenceId(), Long.MAX_VALUE)
            .thenApply(settled -> new FoundStream(stream, settled));
  }

  private CompletionStage<Boolean> examine(FoundStream stream) {
    String id = stream.scanned().persistenceId();
    long examinedTo = id.equals(begin.after().persistenceId()) ? begin.after().sequenceNr() : 0;
    long skippedTo = Math.max(examinedTo, stream.settled().deletedTo());
    long scannedTo = stream.scanned().settled().sequenceNr();
    streamCount++;
    after = new StreamPlace(id, skippedTo);
    List<EventRow> scanned =
        stream.scanned().events().stream()
            .filter(row -> row.sequenceNr() > skippedTo && row.sequenceNr() <= scannedTo)
            .toList();
    return add(scanned)
        ? streams.visit(
            id, Math.max(skippedTo, scannedTo) + 1, stream.settled().sequenceNr(), this::add)
        : completedFuture(false);
  }

  /** Returns whether the page has room for more. */
  private boolean add(List<EventRow> events) {
    for (EventRow row : events) {
      rows.add(row);
      after = new StreamPlace(row.persistenceId(), row.sequenceNr());
      if (rows.isFull()) {
        return false;
      }
    }
    return true;
  }

  private SearchPage<EventRow> page() {
    Optional<String> reason = Optional.of(begin.reason().text);
    return isFull()
        ? rows.page(
            TokenRange.shareBefore(after.persistenceId()),
            query.from(),
            reason,
            new InStreams(begin.reason(), after))
        : rows.lastPage(reason);
  }
}
