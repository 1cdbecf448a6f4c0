// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.EventStoreSettings.ReadBytes;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.internal.query.StreamReader.Page;
import io.holdfast.internal.query.StreamReader.Range;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Reads one page of stored events for {@code readStream}, within the store's limits. */
public final class StreamPages {
  /** The size of a page for Holdfast's own readers, which continue at {@code continueFrom}. */
  public static final long PAGE_BYTES = ReadBytes.AUTO_PAGE;

  private final Streams streams;
  private final EventStoreSettings settings;

  public StreamPages(Streams streams, EventStoreSettings settings) {
    this.streams = streams;
    this.settings = settings;
  }

  /** The most events in a page of a read with this limit. */
  int maxEvents(int limit) {
    return Math.min(limit, settings.maxReadEvents());
  }

  CompletionStage<Page> read(
      String streamId,
      Range range,
      int limit,
      long callersMaxBytes,
      TypeSelection types,
      EventCodec codec) {
    int maxEvents = maxEvents(limit);
    long maxBytes = Math.min(callersMaxBytes, settings.readBytes().largestPage());
    BiFunction<Range, Integer, CompletionStage<Page>> pages =
        (rest, count) -> streams.stored().readPage(streamId, rest, count, maxBytes);
    // With upcasters, storage is asked for more types than the caller wants. Some events are then
    // dropped after decoding, so one page may need several reads.
    return types.isWider()
        ? new SelectedPage(streamId, types, codec, maxEvents, maxBytes, pages).read(range)
        : pages.apply(range, maxEvents);
  }
}
