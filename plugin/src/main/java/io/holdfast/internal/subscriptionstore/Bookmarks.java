// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscriptionstore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.memory.RecentEntries;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Offsets that outlast a new store id. An offset names writers by their numbers, which a restored
 * or copied keyspace may give to other writers. So a bookmark, {@code OFFSET#UUID}, adds the id of
 * its last writer. If a keyspace has that writer under that number, it has the same logs up to
 * there. Thread-safe.
 */
final class Bookmarks {
  private final CassandraStorage storage;
  private final Feed feed;
  private final Map<Long, String> writerIds = Collections.synchronizedMap(new RecentEntries<>(100));

  Bookmarks(CassandraStorage storage, Feed feed) {
    this.storage = storage;
    this.feed = feed;
  }

  CompletionStage<String> of(FeedOffset offset) {
    long last =
        InstanceSlices.offsets(offset).stream()
            .flatMap(part -> part.logPositions().stream())
            .mapToLong(logs -> logs.nextWriter() - 1)
            .max()
            .orElse(0);
    return writerId(last).thenApply(id -> offset + "#" + id);
  }

  private CompletionStage<String> writerId(long number) {
    String known = number < LogPositions.FIRST_WRITER ? "" : writerIds.get(number);
    return known != null
        ? completedFuture(known)
        : storage
            .with(tables -> tables.writers().readOne(number))
            .thenApply(found -> {
              Optional<String> id = found.map(writer -> writer.id().toString());
              id.ifPresent(it -> writerIds.put(number, it));
              return id.orElse("");
            });
  }

  CompletionStage<Optional<FeedOffset>> resolve(String bookmark) {
    FeedPosition offset = FeedPosition.parse(bookmark.split("#", -1)[0]);
    return of(offset)
        .thenCombine(
            feed.storeId(),
            (here, storeId) ->
                here.equals(bookmark) ? Optional.of(in(storeId, offset)) : Optional.empty());
  }

  private static FeedOffset in(String storeId, FeedPosition offset) {
    return offset.equals(FeedOffset.beginning())
        ? offset
        : offset
            .merged()
            .map(ranges -> ranges.map(part -> part.in(storeId)))
            .orElseGet(() -> offset.in(storeId));
  }
}
