// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.internal.query.StreamReader.Page;
import io.holdfast.internal.query.StreamReader.Range;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Collects one page of {@code readStream} when storage cannot filter exactly, because an event's
 * type is known only after upcasting. It reads and decodes ever larger pages until it has enough
 * wanted events. For example, the limit is 10, and 3 of the first 10 stored events are wanted. It
 * then reads 80 more, then 640, until it has 10. Use each instance once.
 */
final class SelectedPage {
  /** The size to which pages grow while they contain unwanted events. */
  private static final int MAX_GROWTH = 1_000;

  private static final int GROWTH_FACTOR = 8;

  private final String streamId;
  private final TypeSelection types;
  private final EventCodec codec;
  private final int limit;
  private final long maxBytes;
  private final BiFunction<Range, Integer, CompletionStage<Page>> pages;

  private final List<VersionedEvent> events = new ArrayList<>();
  private long bytes;
  private long deletedTo; // A deletion during a later read also removes events of earlier ones.
  private long expiredTo;

  /**
   * @param maxBytes no further read begins when the events have this size
   * @param pages reads at most a number of events of a range
   */
  SelectedPage(
      String streamId,
      TypeSelection types,
      EventCodec codec,
      int limit,
      long maxBytes,
      BiFunction<Range, Integer, CompletionStage<Page>> pages) {
    this.streamId = streamId;
    this.types = types;
    this.codec = codec;
    this.limit = limit;
    this.maxBytes = maxBytes;
    this.pages = pages;
  }

  CompletionStage<Page> read(Range range) {
    return read(range, limit);
  }

  private CompletionStage<Page> read(Range range, int count) {
    return pages
        .apply(range, count)
        .thenCompose(page ->
            codec
                .toDecode(page.events())
                .thenCompose(withKeys -> addAndGoOn(withKeys, page, range, count)));
  }

  private CompletionStage<Page> addAndGoOn(EventCodec withKeys, Page page, Range range, int count) {
    deletedTo = Math.max(deletedTo, page.foundDeletedTo());
    expiredTo = Math.max(expiredTo, page.expiredTo());
    boolean hasUnwanted = false;
    for (VersionedEvent event : page.events()) {
      if (events.size() == limit) {
        return result(OptionalLong.of(event.version()));
      } else if (types.includes(withKeys, streamId, event)) {
        events.add(event);
        bytes += event.event().data().sizeInBytes();
      } else {
        hasUnwanted = true;
      }
    }
    // Without unwanted events, the read has ended at a limit that holds for the result, too.
    boolean isFull = !hasUnwanted || events.size() == limit || bytes >= maxBytes;
    if (isFull || page.continueFrom().isEmpty()) {
      return result(page.continueFrom());
    }
    Range rest = range.continuedAt(page.continueFrom().getAsLong());
    return read(rest, count >= MAX_GROWTH ? count : Math.min(MAX_GROWTH, GROWTH_FACTOR * count));
  }

  private CompletionStage<Page> result(OptionalLong continueFrom) {
    events.removeIf(event -> event.version() <= deletedTo);
    return completedFuture(new Page(events, continueFrom, deletedTo, expiredTo));
  }
}
