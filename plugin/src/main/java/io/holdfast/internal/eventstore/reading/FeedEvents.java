// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.query.StreamReader.FeedItem;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes the stored events of the feed for one reader, and gives each result its offset. An
 * upcaster may split a stored event into several <em>parts</em>. Each part gets its own offset, so
 * that a reader can resume between them; the last one gets the offset after the stored event.
 *
 * @param begin the reader's starting offset. If it lies within an event, the earlier parts are
 *     skipped
 */
record FeedEvents(TypeSelection types, FeedPosition begin) {
  List<FeedEvent> of(EventCodec codecWithKeys, FeedItem item) {
    List<StreamDomainEvent<?>> parts =
        types.decode(codecWithKeys, item.streamId(), item.event(), item.offset());
    int bytes = item.event().event().data().sizeInBytes();
    int partsToSkip = begin.usedParts(item.streamId(), item.offset());
    if (parts.size() == 1 && partsToSkip == 0) {
      return List.of(new FeedEvent(parts.get(0), item.offset(), /* last= */ true, bytes));
    }
    FeedPosition after = FeedPosition.of(item.offset());
    List<FeedEvent> events = new ArrayList<>(parts.size());
    for (int i = 0; i < parts.size(); i++) {
      StreamDomainEvent<?> event = parts.get(i);
      int part = event.part(); // Differs from i if the filter of types has left parts out.
      boolean isLast = i == parts.size() - 1;
      if (part >= partsToSkip) {
        FeedPosition offset = isLast ? after : after.afterPart(item.streamId(), part);
        events.add(new FeedEvent(event, offset, isLast, bytes));
      }
    }
    return events;
  }
}
