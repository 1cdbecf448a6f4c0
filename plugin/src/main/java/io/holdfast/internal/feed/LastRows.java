// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.RecentEntries;
import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.fence.LastRowResolver;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Settles rows that no later row has made final, once for all readers of an actor system.
 * Thread-safe.
 */
final class LastRows {
  private static final int MAX_REMEMBERED = 1_000;

  private record Key(UUID writer, long position) {}

  private final CassandraStorage storage;
  private final Clocks clocks;
  private final Duration retryDelay;

  /** How long a missing batch is awaited. A revocation would fail a write that is only slow. */
  private static final Duration REVOCATION_DELAY = Duration.ofSeconds(3);

  private final Map<Key, Moment> firstAsked =
      Collections.synchronizedMap(new RecentEntries<>(MAX_REMEMBERED));

  /** Those in flight, and those that are decided: they never change. */
  private final Map<Key, CompletionStage<Optional<Set<Integer>>>> verdicts =
      Collections.synchronizedMap(new RecentEntries<>(MAX_REMEMBERED));

  LastRows(CassandraStorage storage, Clocks clocks, Duration retryDelay) {

    this.storage = storage;
    this.clocks = clocks;
    this.retryDelay = retryDelay;
  }

  /**
   * See {@link LastRowResolver#settle}. An empty answer is delayed, so callers may ask again
   * immediately.
   */
  CompletionStage<Optional<Set<Integer>>> settle(UUID writer, LogRow row) {
    Key key = new Key(writer, row.position());
    CompletableFuture<Optional<Set<Integer>>> mine = new CompletableFuture<>();
    CompletionStage<Optional<Set<Integer>>> other = verdicts.putIfAbsent(key, mine);
    if (other != null) {
      return other;
    }
    resolve(writer, row)
        .thenCompose(
            voided ->
                voided.isPresent()
                    ? completedFuture(voided)
                    : clocks.pause(retryDelay).thenApply(passed -> voided))
        .whenComplete(
            (voided, failure) -> {
              if (failure != null || voided.isEmpty()) {
                verdicts.remove(key, mine);
              }
              Stages.complete(mine, voided, failure);
            });
    return mine;
  }

  /** Only a read of the whole row makes it durable, so that offsets may pass it. */
  private CompletionStage<Optional<Set<Integer>>> resolve(UUID writer, LogRow row) {
    CompletionStage<List<LogRow>> whole =
        Lanes.ALL.areIn(List.of(row))
            ? completedFuture(List.of(row))
            : storage.readLog(writer, row.position());
    Moment asked = firstAsked.computeIfAbsent(new Key(writer, row.position()), key -> clocks.now());
    return whole.thenCompose(
        rows ->
            rows.isEmpty()
                ? completedFuture(Optional.<Set<Integer>>empty())
                : new LastRowResolver(storage, clocks.hasPassed(REVOCATION_DELAY, asked))
                    .settle(writer, rows.get(0)));
  }
}
