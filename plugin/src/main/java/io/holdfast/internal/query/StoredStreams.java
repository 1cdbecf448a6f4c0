// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.search.SearchPage;
import io.holdfast.internal.feed.search.SearchQuery;
import io.holdfast.internal.query.StreamReader.FeedItem;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** The stored events of an event store. Reads ask no stream's actor. Thread-safe. */
public interface StoredStreams {
  /**
   * The first events of a range; at least one if the range has any. The range must end at or below
   * a version that the stream's owner has acknowledged. Compressed events count against {@code
   * maxBytes} with their size after decompression.
   */
  CompletionStage<StreamReader.Page> readPage(
      String streamId, StreamReader.Range range, int limit, long maxBytes);

  /** The events of such a range. Each run of the source asks for the range. */
  Source<VersionedEvent, NotUsed> read(
      String streamId, Supplier<CompletionStage<StreamReader.Range>> range);

  /**
   * All events from a version on, including future ones. The source does not end. Each run of it
   * asks for the version.
   */
  Source<VersionedEvent, NotUsed> live(
      String streamId, Supplier<CompletionStage<Long>> fromVersion);

  /** When the last {@code events} events before a time begin; empty if the feed has fewer. */
  CompletionStage<Optional<Instant>> findLatest(FeedFilter filter, Instant before, int events);

  /**
   * Explains why a reader of the feed gets nothing, if its filter names streams that only
   * persistent actors write while it reads an event store's, or the other way round.
   */
  default CompletionStage<Optional<String>> blindSpot(FeedFilter filter) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** One page of a search: events with the ids of their streams. */
  CompletionStage<SearchPage<Map.Entry<String, VersionedEvent>>> search(SearchQuery query);

  /** Resolves an offset of the feed: "now" and a time become positions. */
  CompletionStage<FeedOffset> find(FeedOffset from);

  /** The same for one reader, which needs only the rows of the log that may match its filter. */
  default CompletionStage<FeedOffset> find(FeedFilter filter, FeedOffset from) {
    return find(from);
  }

  /** The events of all streams after an offset, including future ones. The source does not end. */
  Source<FeedItem, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from);

  /** The events of all streams after an offset that were acknowledged before the source was run. */
  Source<FeedItem, NotUsed> readAll(FeedFilter filter, FeedOffset from);
}
