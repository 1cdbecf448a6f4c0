// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.summary;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StableHash;
import java.util.function.LongConsumer;

/** The keys under which a summary lists an entry's row. They are part of the storage format. */
final class SummaryKeys {
  static final int TAG = 1;
  static final int EVENT_TYPE = 2;
  static final int ENTITY_TYPE = 3;
  static final int CATEGORY = 4;
  static final int STATE_TAG = 5;

  /** The cell of the {@link #ofSlice} keys. The lower cells have all other keys. */
  static final int SLICES_CELL = 63;

  static final long STATE_BIT = FeedFilter.NUMBER_OF_SLICES;
  static final long SLICE_BITS = STATE_BIT - 1;
  static final long TYPE_BITS = ~(STATE_BIT | SLICE_BITS);

  private SummaryKeys() {}

  /** A category may contain separators, so its key covers only the part before the first one. */
  static long of(int kind, String value) {
    int end = kind == CATEGORY ? 0 : value.length();
    while (end < value.length() && value.charAt(end) != '-' && value.charAt(end) != '|') {
      end++;
    }
    return StableHash.of(value.substring(0, end), kind);
  }

  static int cellOf(long key) {
    return Math.floorMod(key, SLICES_CELL);
  }

  /** Passes all keys of an entry but that of its slice. */
  static void forEach(LogEntry entry, LongConsumer action) {
    action.accept(of(ENTITY_TYPE, FeedFilter.entityTypeOf(entry.persistenceId())));
    action.accept(of(CATEGORY, entry.persistenceId()));
    entry.eventTypes().forEach(type -> action.accept(of(EVENT_TYPE, type)));
    entry.tags().forEach(tag -> action.accept(of(entry.isState() ? STATE_TAG : TAG, tag)));
    if (entry.isState() && entry.tags().isEmpty()) {
      action.accept(of(STATE_TAG, ""));
    }
  }

  /** The key of the entity type, with the kind of entry and the slice in its lowest bits. */
  static long ofSlice(LogEntry entry) {
    String id = entry.persistenceId();
    return (of(ENTITY_TYPE, FeedFilter.entityTypeOf(id)) & TYPE_BITS)
        | (entry.isState() ? STATE_BIT : 0)
        | FeedFilter.sliceOf(id);
  }
}
