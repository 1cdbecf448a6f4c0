// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.EventStoreSettings.ReadBytes;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.errors.OnceEach;
import io.holdfast.internal.query.StreamReader.Page;
import io.holdfast.internal.query.StreamReader.Range;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the stored events for one call of {@code readStream}, and warns if the result is truncated
 * without the caller having asked for that. Thread-safe.
 *
 * <p>A result is limited in its number of events and in its bytes, so that a long stream cannot
 * fill the heap. A caller that is unaware of these limits may take a truncated result for the whole
 * stream. So a warning is logged whenever the node's {@code max-read-bytes} truncates a result
 * while that setting is {@code auto}. Any other truncation of a read without a limit is logged once
 * per entity type.
 */
public final class StreamPages {
  private static final Logger LOG = LoggerFactory.getLogger(StreamPages.class);
  private static final OnceEach CUT_TYPES = new OnceEach();

  /** The size of a page for Holdfast's own readers, which continue at {@code continueFrom}. */
  public static final long PAGE_BYTES = ReadBytes.AUTO_PAGE;

  private final Streams streams;
  private final ReadBytes bytes;
  private final String section;

  StreamPages(Streams streams, EventStoreSettings settings) {
    this.streams = streams;
    this.bytes = settings.readBytes();
    this.section = settings.section();
  }

  CompletionStage<Page> read(
      String streamId,
      Range range,
      int limit,
      long callersMaxBytes,
      TypeSelection types,
      EventCodec codec) {
    long maxBytes = Math.min(callersMaxBytes, bytes.result());
    BiFunction<Range, Integer, CompletionStage<Page>> pages =
        (rest, count) -> readStored(streamId, rest, count, maxBytes, callersMaxBytes);
    // With upcasters, storage is asked for more types than the caller wants. Some events are then
    // dropped after decoding, so one result may need several pages.
    return types.isWider()
        ? new SelectedPage(streamId, types, codec, limit, maxBytes, pages).read(range)
        : pages.apply(range, limit);
  }

  private CompletionStage<Page> readStored(
      String streamId, Range range, int limit, long maxBytes, long callersMaxBytes) {
    return streams
        .stored()
        .readPage(streamId, range, limit, maxBytes)
        .thenApply(page -> {
          boolean isCut = page.continueFrom().isPresent() && page.events().size() < limit;
          if (isCut && bytes.isAuto() && maxBytes < callersMaxBytes) {
            warn(streamId, page);
          }
          return page;
        });
  }

  /**
   * Warns of a truncated result. Call it only if the caller has limited neither events nor bytes.
   */
  void warnIfCut(String streamId, Page page, int maxEvents) {
    boolean hasWarned = bytes.isAuto() && page.events().size() < maxEvents;
    if (page.continueFrom().isPresent()
        && !hasWarned
        && CUT_TYPES.isFirst(FeedFilter.entityTypeOf(streamId))) {
      LOG.warn(
          "readStream returns only {} events of stream '{}', so a state that is computed from them is wrong. Use readWholeStream or streamEvents, or give the read a limit and continue at continueFrom(). This is logged once per entity type",
          page.events().size(),
          streamId);
    }
  }

  /** Only warns, and does not fail: the caller may well continue with the next page. */
  private void warn(String streamId, Page page) {
    LOG.warn(
        "readStream returns only {} events of stream '{}', because more would exceed {} bytes. Continue at continueFrom(), or use readWholeStream or streamEvents. Set {}.max-read-bytes to choose the limit and end this warning",
        page.events().size(),
        streamId,
        bytes.result(),
        section);
  }
}
