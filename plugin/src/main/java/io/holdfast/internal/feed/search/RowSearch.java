// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.Tables;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.feed.offset.StreamPlace;
import io.holdfast.internal.feed.search.SearchCursor.InLogs;
import io.holdfast.internal.feed.search.SearchCursor.InStreams;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;

/**
 * Searches the events of streams and persistent actors by their times. It reads the {@linkplain
 * LogRanges parts of the writer logs} that can have them, or all streams if the logs may lack one.
 * It keeps nothing between pages, and writes nothing. Thread-safe.
 */
public record RowSearch(ActorSystem system, CassandraStorage storage) {
  /** Fails with an {@link IllegalArgumentException} if the cursor cannot be used. */
  public CompletionStage<SearchPage<EventRow>> read(SearchQuery query) {
    return storage.with(tables ->
        query.cursor() == null
            ? begin(tables, query)
            : read(tables, query, SearchCursor.decode(tables.storeId(), query)));
  }

  private CompletionStage<SearchPage<EventRow>> begin(Tables tables, SearchQuery query) {
    Function<ScanReason, CompletionStage<SearchPage<EventRow>>> scan =
        reason -> read(tables, query, new InStreams(reason, StreamPlace.BEGINNING));
    if (query.scans()) {
      return scan.apply(ScanReason.CHOSEN);
    }
    return new LogRanges(storage, tables, query)
        .find()
        .thenCompose(ranges -> read(tables, query, new InLogs(InLogs.rowsLeft(ranges), ranges)))
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof ScanReason.Found found
                ? scan.apply(found.reason)
                : failedFuture(failure));
  }

  private CompletionStage<SearchPage<EventRow>> read(
      Tables tables, SearchQuery query, SearchCursor cursor) {
    ExaminedRows rows = new ExaminedRows(query, tables.storeId());
    return cursor instanceof InLogs logs
        ? new PageOfLogs(storage, query, rows).read(logs, system)
        : new PageOfStreams(storage, query, rows, (InStreams) cursor).read(tables, system);
  }
}
