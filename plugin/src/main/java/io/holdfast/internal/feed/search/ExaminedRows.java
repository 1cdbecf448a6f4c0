// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import io.holdfast.internal.cassandra.events.EventRow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the matches of one page, and limits its work. Not thread-safe. */
final class ExaminedRows {
  private static final int MAX_BYTES = 4_000_000;
  private static final int MAX_EVENTS = 10_000;

  private final SearchQuery query;
  private final String storeId;
  private final List<EventRow> found = new ArrayList<>();
  private int examined;
  private long bytes;

  ExaminedRows(SearchQuery query, String storeId) {
    this.query = query;
    this.storeId = storeId;
  }

  void add(EventRow row) {
    examined++;
    bytes += Math.max(MAX_BYTES / MAX_EVENTS, row.sizeInBytes());
    if (query.includes(row)) {
      found.add(row);
    }
  }

  boolean isFull() {
    return bytes >= MAX_BYTES;
  }

  SearchPage<EventRow> page(
      double progress, Instant searchedTo, Optional<String> scanReason, SearchCursor next) {
    return new SearchPage<>(
        found,
        examined,
        progress,
        searchedTo,
        scanReason,
        Optional.of(next.encode(storeId, query)));
  }

  SearchPage<EventRow> lastPage(Optional<String> scanReason) {
    return new SearchPage<>(found, examined, 1, query.to(), scanReason, Optional.empty());
  }
}
