// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import io.holdfast.internal.feed.offset.LogPositions;
import java.util.Optional;
import java.util.UUID;

/**
 * The part of the feed to read.
 *
 * @param storeId of the store whose feed it is
 * @param end where to end in each log, and the last writer to read; empty for a feed without end
 */
public record FeedRange(String storeId, LogPositions begin, Optional<FeedSnapshot> end) {
  /** The part of this range that follows its streams. */
  public FeedRange withoutStreams() {
    return new FeedRange(storeId, begin.withoutStreams(), end);
  }

  public long lastWriter() {
    return end.map(FeedSnapshot::lastWriter).orElse(Long.MAX_VALUE);
  }

  public Optional<Long> endOf(UUID writer) {
    return end.map(snapshot -> snapshot.positions().get(writer));
  }
}
