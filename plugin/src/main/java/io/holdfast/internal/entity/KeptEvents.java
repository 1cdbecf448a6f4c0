// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.criteria.QueryItem;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.query.StreamReader;
import java.time.Instant;
import java.util.List;

/**
 * Determines which events of a stream a reader may see: those that are not deleted, and are within
 * the stream's {@code maxCount} and {@code maxAge}. Events beyond these limits are deleted only
 * later, in the background, so every read must apply the limits itself.
 */
public final class KeptEvents {
  private KeptEvents() {}

  /** The part of a range that can be read. The range may reach beyond the stream's end. */
  public static StreamReader.Range range(
      StreamReply.Info info,
      long fromVersion,
      long toVersion,
      boolean reverse,
      EventQuery query,
      Instant now) {
    return new StreamReader.Range(
        Math.max(fromVersion, firstVersion(info)),
        Math.min(toVersion, info.version()),
        reverse,
        oldestMillis(info.metadata(), now),
        query.isAll() ? null : filter(query),
        SizeBound.NONE);
  }

  public static List<QueryItem> filter(EventQuery query) {
    return query.items().stream().map(item -> new QueryItem(item.types(), item.tags())).toList();
  }

  /** The lowest version that is neither deleted nor expired by {@code maxCount}. */
  public static long firstVersion(StreamReply.Info info) {
    long first = info.deletedTo() + 1;
    return info.metadata().maxCount().isPresent()
        ? Math.max(first, info.version() - info.metadata().maxCount().getAsLong() + 1)
        : first;
  }

  /**
   * The last version that a truncation or a limit has cut off; 0 for none.
   *
   * @param expiredTo the last version that a read has found beyond {@code maxAge}; 0 for none
   */
  public static long truncatedTo(StreamReply.Info info, long expiredTo) {
    long hiddenTo = Math.max(firstVersion(info) - 1, expiredTo);
    return info.truncated() || (info.limitsTruncate() && hiddenTo > info.deletedTo())
        ? hiddenTo
        : 0;
  }

  /** The earliest timestamp that {@code maxAge} keeps, in milliseconds since 1970. */
  public static long oldestMillis(StreamMetadata metadata, Instant now) {
    return metadata.maxAge().map(age -> now.minus(age).toEpochMilli()).orElse(Long.MIN_VALUE);
  }
}
