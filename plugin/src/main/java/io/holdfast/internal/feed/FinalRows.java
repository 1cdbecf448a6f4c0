// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Backoff;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.Polling;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.fence.Parallel;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/**
 * Waits until the rows before a place in the feed are final. Before that, their events may still be
 * acknowledged, and a reader that begins at that place would miss them.
 *
 * @param limit how long to wait for a row, from when it was logged. After that, its writer has
 *     probably died, and acknowledges nothing more
 */
record FinalRows(CassandraStorage storage, Clocks clocks, Duration limit) {
  /** A writer makes its last row final after some 10 ms. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(10);

  CompletionStage<FeedSnapshot> await(FeedSnapshot place) {
    return await(place, (writer, row) -> completedFuture(null));
  }

  /**
   * @param ifOpen gets each row that is still not final after the wait
   */
  private CompletionStage<FeedSnapshot> await(
      FeedSnapshot place, BiFunction<UUID, LogRow, CompletionStage<Void>> ifOpen) {
    Moment began = clocks.now();
    CompletableFuture<?>[] logs =
        place.positions().entrySet().stream()
            .filter(log -> log.getValue() > LogRow.FIRST_POSITION)
            .map(
                log ->
                    polling()
                        .until(
                            began,
                            () -> readOpen(log.getKey(), log.getValue() - 1, log.getValue()),
                            open -> open.stream().allMatch(this::isOld))
                        .thenCompose(
                            open -> Parallel.forEach(open, row -> ifOpen.apply(log.getKey(), row)))
                        .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(logs).thenApply(done -> place);
  }

  private Polling polling() {
    return new Polling(clocks, new Backoff(FIRST_PAUSE, limit), limit, Runnable::run);
  }

  /**
   * Waits likewise, and then settles the rows whose early entries still lack their events. So each
   * event is in its stream by now, or is logged after the place. Fails if such a row stays
   * undecided.
   */
  CompletionStage<FeedSnapshot> awaitOrSettle(FeedSnapshot place, LastRows lastRows) {
    return await(
        place,
        (writer, row) ->
            lacksEvent(row)
                .thenCompose(
                    lacks -> lacks ? settle(writer, row, lastRows) : completedFuture(null)));
  }

  private CompletionStage<Boolean> lacksEvent(LogRow row) {
    AtomicBoolean lacks = new AtomicBoolean();
    return Parallel.forEach(
            row.entries().stream().filter(entry -> !entry.isState()).toList(),
            entry ->
                storage
                    .readBatch(entry.persistenceId(), entry.lastSequenceNr())
                    .thenAccept(
                        batch -> {
                          if (batch.isEmpty()) {
                            lacks.set(true);
                          }
                        }))
        .thenApply(read -> lacks.get());
  }

  private CompletionStage<Void> settle(UUID writer, LogRow row, LastRows lastRows) {
    return polling()
        .until(clocks.now(), () -> lastRows.settle(writer, row), Optional::isPresent)
        .thenAccept(
            voided -> {
              if (voided.isEmpty()) {
                throw new StorageException(
                    "the end of the feed is not known after %s ms (feed.settle-timeout): writer %s is silent, and may still store an event of its log row %s; try again later"
                        .formatted(limit.toMillis(), writer, row.position()),
                    StorageException.Effect.NONE);
              }
            });
  }

  /** Waits likewise, and then moves the place back before the rows that are still not final. */
  CompletionStage<FeedSnapshot> awaitOrPrecede(FeedSnapshot place) {
    Map<UUID, Long> positions = new ConcurrentHashMap<>();
    LogSearch search = new LogSearch(storage);
    return await(place)
        .thenCompose(
            waited ->
                CompletableFuture.allOf(
                    place.positions().entrySet().stream()
                        .map(
                            log ->
                                search
                                    .firstOpen(log.getKey(), log.getValue())
                                    .thenAccept(open -> positions.put(log.getKey(), open))
                                    .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)))
        .thenApply(done -> new FeedSnapshot(place.writers(), place.lastWriter(), positions));
  }

  /**
   * The rows before an end that are not final.
   *
   * @param from a row before the end. It moves back to the first row that may not be final
   */
  private CompletionStage<List<LogRow>> readOpen(UUID writer, long from, long end) {
    return readFrom(writer, from, new ArrayList<>())
        .thenCompose(
            rows -> {
              long settledTo = rows.stream().mapToLong(LogRow::settledTo).max().orElse(end);
              return settledTo < from
                  ? readOpen(writer, settledTo, end)
                  : completedFuture(
                      rows.stream()
                          .filter(row -> row.position() >= settledTo && row.position() < end)
                          .filter(row -> !row.entries().isEmpty())
                          .toList());
            });
  }

  private boolean isOld(LogRow row) {
    return row.loggedAt().plus(limit).isBefore(clocks.wall().instant());
  }

  /** Adds all rows from a position on. */
  private CompletionStage<List<LogRow>> readFrom(UUID writer, long from, List<LogRow> rows) {
    return storage
        .readLogPage(writer, from)
        .thenCompose(
            page -> {
              rows.addAll(page.rows());
              return page.isLast()
                  ? completedFuture(rows)
                  : readFrom(writer, from + page.rows().size(), rows);
            });
  }
}
