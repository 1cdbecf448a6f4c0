// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.internal.query.StreamReader.Page;
import io.holdfast.internal.query.StreamReader.Range;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * Builds one result of {@code readStream} from consecutive pages of a range. All pages belong to
 * one answer of the stream's actor, so later appends do not change the result. If a page finds
 * events deleted, they are also removed from the earlier pages. Add one page at a time.
 */
final class DecodedRange {
  /** A stored event, which upcasters may have split or dropped. */
  private record Stored(long version, List<StreamDomainEvent<?>> parts) {}

  private final String streamId;
  private final StreamReply.Info before;
  private final Range range;
  private final TypeSelection types;
  private final EventCodec codec;

  private final List<Stored> stored = new ArrayList<>();
  private OptionalLong continueFrom = OptionalLong.empty();
  private long deletedTo;
  private long expiredTo;

  DecodedRange(
      String streamId,
      StreamReply.Info before,
      Range range,
      TypeSelection types,
      EventCodec codec) {
    this.streamId = streamId;
    this.before = before;
    this.range = range;
    this.types = types;
    this.codec = codec;
    this.deletedTo = before.deletedTo();
  }

  CompletionStage<Void> add(Page page) {
    return codec.toDecode(page.events()).thenAccept(withKeys -> add(page, withKeys));
  }

  private void add(Page page, EventCodec withKeys) {
    if (page.foundDeletedTo() > deletedTo) {
      deletedTo = Math.min(page.foundDeletedTo(), before.version());
      stored.removeIf(event -> event.version() <= deletedTo);
    }
    for (VersionedEvent event : page.events()) {
      stored.add(
          new Stored(event.version(), types.decode(withKeys, streamId, event, /* offset= */ null)));
    }
    continueFrom = page.continueFrom();
    expiredTo = Math.max(expiredTo, page.expiredTo());
  }

  /** The number of events as a read's limit counts them. */
  int storedEvents() {
    return stored.size();
  }

  /** The part of the range after the last page; empty if the range is complete. */
  Optional<Range> unread() {
    return continueFrom.stream().mapToObj(range::continuedAt).findFirst();
  }

  CompletionStage<ReadStreamResult> result(StreamInfos infos) {
    return infos.afterRead(streamId, before, deletedTo, expiredTo).thenApply(this::resultFor);
  }

  private ReadStreamResult resultFor(StreamInfo stream) {
    List<StreamDomainEvent<?>> events = new ArrayList<>(stored.size());
    for (Stored event : stored) {
      if (event.version() >= stream.firstVersion()) {
        events.addAll(event.parts());
      }
    }
    long nextPageFrom = continueFrom.orElse(range.toVersion() + 1);
    long highestCovered = range.reverse() ? range.toVersion() : nextPageFrom - 1;
    return new ReadStreamResult(events, continueFrom, stream, highestCovered);
  }
}
