// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.feed.search.SearchCursor.LogRange;
import io.holdfast.internal.feed.search.Sighting.Kind;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Goes through the batches of one range of a log. Not thread-safe. */
final class LogWalk {
  /** A dead writer's last rows may never be stored. No writer has this many in flight. */
  private static final int UNSTORED_ROWS = 1_000;

  private final CassandraStorage storage;
  private final NavigableMap<Long, LogRow> rows = new TreeMap<>();
  private LogRange rest;
  private @Nullable UUID writer;
  private boolean hasLastRow;

  /** For each adopted batch, the pointers to the rows that may have it. */
  private @Nullable List<List<BatchPointer>> adoptions;

  private final Map<Integer, Optional<LogEntry>> adopted = new HashMap<>();

  LogWalk(CassandraStorage storage, LogRange range) {
    this.storage = storage;
    this.rest = range;
  }

  LogRange rest() {
    return rest;
  }

  /** Begins the next read that {@link #next} needs; empty if it needs none. */
  Optional<CompletionStage<?>> prepare() {
    UUID id = writer;
    if (id == null) {
      return Optional.of(
          storage
              .readWriter(rest.writer())
              .thenAccept(found -> writer = found.orElseThrow(LogWalk::lost).id()));
    } else if (rest.position() < rest.end()) {
      return hasLastRow || decidingRow().isPresent() ? Optional.empty() : Optional.of(readRows(id));
    } else if (adoptions == null) {
      return Optional.of(
          LogQueries.of(storage)
              .readPointers(id, rest.first(), rest.end() + UNSTORED_ROWS)
              .thenAccept(this::keepAdoptions));
    } else if (rest.entry() < adoptions.size() && !adopted.containsKey(rest.entry())) {
      return Optional.of(
          Stages.results(adoptions.get(rest.entry()), this::readAdopted)
              .thenAccept(found ->
                  adopted.put(rest.entry(), found.stream().flatMap(Optional::stream).findFirst())));
    }
    return Optional.empty();
  }

  private static ScanReason.Found lost() {
    return new ScanReason.Found(ScanReason.LOST);
  }

  private CompletionStage<Void> readRows(UUID id) {
    long from = rows.isEmpty() ? Math.max(rest.first(), rest.position() - 1) : rows.lastKey() + 1;
    return storage
        .readLog(id, from)
        .thenAccept(page -> {
          hasLastRow = page.isEmpty();
          page.forEach(row -> rows.put(row.position(), row));
          moveTo(rest.position(), rest.entry());
        });
  }

  private void keepAdoptions(List<BatchPointer> pointers) {
    adoptions =
        List.copyOf(
            pointers.stream()
                .filter(pointer -> pointer.kind() == BatchPointer.Kind.ADOPTING)
                .collect(
                    Collectors.groupingBy(BatchPointer::batch, TreeMap::new, Collectors.toList()))
                .values());
  }

  private CompletionStage<Optional<LogEntry>> readAdopted(BatchPointer pointer) {
    return storage
        .readLog(pointer.log(), pointer.position(), 1)
        .thenCompose(found ->
            found.isEmpty()
                ? LogQueries.of(storage).readKeptRow(pointer.log(), pointer.position())
                : completedFuture(found.stream().findFirst()))
        .thenApply(row ->
            row.stream()
                .flatMap(one -> one.adopted().stream())
                .filter(batch -> BatchPointer.keyOf(batch) == pointer.batch())
                .findFirst());
  }

  private Optional<LogRow> decidingRow() {
    for (LogRow row : rows.tailMap(rest.position(), false).values()) {
      if (row.settledTo() > rest.position()) {
        return Optional.of(row);
      }
    }
    return Optional.empty();
  }

  /** Passes a batch, or the end of a row. */
  Optional<Sighting> next() {
    LogRange place = rest;
    if (place.position() == place.end()) {
      advance(requireNonNull(adoptions).size());
      return adopted
          .getOrDefault(place.entry(), Optional.empty())
          .map(batch -> new Sighting(batch, place, Kind.UNCERTAIN));
    }
    LogRow row = rows.get(place.position());
    if (row == null || row.mayBeFilled(rows.get(place.position() - 1))) {
      throw lost();
    }
    List<LogEntry> batches = row.adopted().isEmpty() ? row.entries() : row.adopted();
    Kind kind = row.adopted().isEmpty() ? outcome() : Kind.ADOPTED;
    advance(batches.size());
    return place.entry() < batches.size()
        ? Optional.of(new Sighting(batches.get(place.entry()), place, kind))
        : Optional.empty();
  }

  private Kind outcome() {
    return decidingRow()
            .filter(later ->
                !later.voided().getOrDefault(rest.position(), Set.of()).contains(rest.entry()))
            .isPresent()
        ? Kind.ACKNOWLEDGED
        : Kind.UNCERTAIN;
  }

  private void advance(int entries) {
    if (rest.entry() + 1 < entries) {
      moveTo(rest.position(), rest.entry() + 1);
    } else {
      moveTo(rest.position() + 1, 0);
    }
  }

  private void moveTo(long position, int entry) {
    rows.headMap(position - 1).clear();
    rest = rest.at(position, entry);
    LogRow row = rows.get(position);
    if (row != null && position < rest.end()) {
      rest = rest.since(row.loggedAt());
    }
  }
}
