// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.events.EventRow;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Asks for one page of the events that were recorded from {@code from} to before {@code to}.
 *
 * @param scans whether to read all streams, even if the logs seem to cover these times
 * @param cursor of the previous page; {@code null} for the first one
 */
public record SearchQuery(
    Instant from, Instant to, FeedFilter filter, boolean scans, @Nullable String cursor) {
  public SearchQuery {
    if (requireNonNull(from, "from").isAfter(requireNonNull(to, "to"))) {
      throw new IllegalArgumentException(
          "the search begins at %s, after its end at %s; give the earlier time first"
              .formatted(from, to));
    }
  }

  public SearchQuery with(FeedFilter other) {
    return new SearchQuery(from, to, other, scans, cursor);
  }

  public SearchQuery scanning() {
    return new SearchQuery(from, to, filter, true, cursor);
  }

  public SearchQuery continueFrom(String next) {
    return new SearchQuery(from, to, filter, scans, next);
  }

  public boolean includesTime(long timestampMillis) {
    Instant time = Instant.ofEpochMilli(timestampMillis);
    return !time.isBefore(from) && time.isBefore(to);
  }

  boolean includes(EventRow row) {
    return includesTime(row.timestampMillis())
        && filter.includes(row.persistenceId(), row.type(), row.tags());
  }

  public IllegalArgumentException foreignCursor() {
    return new IllegalArgumentException(
        "'%s' does not continue a search of this store from %s to %s; use the times of the first page, or begin again"
            .formatted(cursor, from, to));
  }
}
