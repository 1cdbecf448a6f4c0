// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.log.CopyFormat;
import io.holdfast.internal.cassandra.log.StoredCopies;
import io.holdfast.internal.feed.search.SearchCursor.InLogs;
import io.holdfast.internal.feed.search.SearchCursor.LogRange;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Reads one page of a search in the logs. It merges their entries by time, and then fetches the
 * events of those that may match. Use it once; its stages run one after the other.
 */
final class PageOfLogs {
  private static final int MAX_EVENTS = 1_000;
  private static final int MAX_ENTRIES = 10_000;
  private static final int MAX_LOG_READS = 500;

  /** A read of copies also brings in those of unwanted entries. */
  private static final int MAX_ENTRIES_FOR_COPIES = 2_500;

  private static final int PARALLELISM = 8;

  private final CassandraStorage storage;
  private final SearchQuery query;
  private final ExaminedRows rows;
  private final Queue<LogWalk> walks =
      new PriorityQueue<>(Comparator.comparingLong(walk -> walk.rest().millis()));
  private final List<Sighting> wanted = new ArrayList<>();
  private long events;
  private int entries;
  private int logReads;
  private int fetched;

  PageOfLogs(CassandraStorage storage, SearchQuery query, ExaminedRows rows) {
    this.storage = storage;
    this.query = query;
    this.rows = rows;
  }

  CompletionStage<SearchPage<EventRow>> read(InLogs begin, ActorSystem system) {
    begin.ranges().forEach(range -> walks.add(new LogWalk(storage, range)));
    return select(system.dispatcher())
        .thenCompose(selected -> readCopies())
        .thenCompose(copies ->
            Source.from(wanted)
                .mapAsync(PARALLELISM, sighting -> fetch(sighting, copies))
                .takeWhile(this::add)
                .run(system))
        .thenApplyAsync(done -> page(begin), system.dispatcher());
  }

  private CompletionStage<Void> select(Executor executor) {
    while (!walks.isEmpty()
        && events < MAX_EVENTS
        && entries < MAX_ENTRIES
        && (logReads < MAX_LOG_READS || entries == 0)) {
      LogWalk walk = walks.remove();
      Optional<CompletionStage<?>> read = walk.prepare();
      if (read.isPresent()) {
        logReads++;
        return read.get()
            .thenRun(() -> walks.add(walk))
            .thenComposeAsync(done -> select(executor), executor);
      }
      entries++;
      walk.next().ifPresent(this::offer);
      if (!walk.rest().isFinished()) {
        walks.add(walk);
      }
    }
    return completedFuture(null);
  }

  private void offer(Sighting sighting) {
    LogEntry batch = sighting.batch();
    if (!batch.isState()
        && query.filter().mayInclude(batch.persistenceId(), batch.eventTypes(), batch.tags())) {
      wanted.add(sighting);
      events += batch.lastSequenceNr() - batch.firstSequenceNr() + 1;
    }
  }

  private CompletionStage<Map<CopyPlace, StoredCopies>> readCopies() {
    if (!storage.readsCopies() || entries > MAX_ENTRIES_FOR_COPIES) {
      return completedFuture(Map.of());
    }
    List<CopyPlace> places =
        wanted.stream()
            .flatMap(sighting -> Stream.ofNullable(sighting.batch().copy()))
            .distinct()
            .toList();
    return storage.with(tables -> tables.copies().read(places));
  }

  private CompletionStage<List<EventRow>> fetch(
      Sighting sighting, Map<CopyPlace, StoredCopies> copies) {
    LogEntry batch = sighting.batch();
    Optional<List<EventRow>> copied =
        Optional.ofNullable(batch.copy())
            .map(copies::get)
            .map(place -> place.find(batch))
            .map(copy -> CopyFormat.decode(copy, batch));
    return sighting
        .counts(storage)
        .thenCompose(counts -> {
          if (!counts) {
            return completedFuture(List.of());
          }
          return copied.isPresent()
              ? completedFuture(copied.get())
              : new StreamRows(storage).read(batch);
        });
  }

  private boolean add(List<EventRow> batch) {
    batch.forEach(rows::add);
    fetched++;
    return !rows.isFull();
  }

  private SearchPage<EventRow> page(InLogs begin) {
    Map<Long, LogRange> byWriter = new TreeMap<>();
    Stream.concat(
            wanted.stream().skip(fetched).map(Sighting::place), walks.stream().map(LogWalk::rest))
        .forEach(range -> byWriter.putIfAbsent(range.writer(), range));
    List<LogRange> left = List.copyOf(byWriter.values());
    if (left.isEmpty()) {
      return rows.lastPage(Optional.empty());
    }
    Instant reached = Collections.min(left.stream().map(LogRange::searchedTo).toList());
    Instant withinWindow =
        Collections.max(
            List.of(query.from(), Collections.min(List.of(reached, query.to().minusMillis(1)))));
    return rows.page(
        1 - (double) InLogs.rowsLeft(left) / begin.rows(),
        withinWindow,
        Optional.empty(),
        new InLogs(begin.rows(), left));
  }
}
