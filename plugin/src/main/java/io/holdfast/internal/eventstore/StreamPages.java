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
 * Reads the stored events for one result of {@code readStream}. Thread-safe.
 *
 * <p>A result ends at a number of events, or at a number of bytes, so that a long stream cannot
 * fill the heap. The bytes have two limits: the caller's, and the node's {@code max-read-bytes}. If
 * the latter is {@code auto}, the user has chosen neither, and may take a cut result for the whole
 * stream. So that case logs a warning. Any other cut of a read without a limit logs one per entity
 * type.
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
        .thenApply(
            page -> {
              boolean isCut = page.continueFrom().isPresent() && page.events().size() < limit;
              if (isCut && bytes.isAuto() && maxBytes < callersMaxBytes) {
                warn(streamId, page);
              }
              return page;
            });
  }

  /** Call it for a result whose caller has limited neither its events nor its bytes. */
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

  /** The read must not fail instead: its caller may be one that continues with the next page. */
  private void warn(String streamId, Page page) {
    LOG.warn(
        "readStream returns only {} events of stream '{}', because more would exceed {} bytes. Continue at continueFrom(), or use readWholeStream or streamEvents. Set {}.max-read-bytes to choose the limit and end this warning",
        page.events().size(),
        streamId,
        bytes.result(),
        section);
  }
}
