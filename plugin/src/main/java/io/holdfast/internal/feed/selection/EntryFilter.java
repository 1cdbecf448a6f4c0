// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.feed.summary.SoughtKeys;
import io.holdfast.internal.writerlog.LogEntry;

/** Decides which entries of the logs a reader wants. */
public interface EntryFilter {
  /**
   * Whether the reader wants an entry. Called once for each entry, in the reader's order.
   *
   * @param from the entry's first sequence number, or a later one if the reader has used what is
   *     before it
   */
  boolean wants(LogEntry entry, long from);

  /** Whether the reader may want an entry. Changes nothing. */
  boolean selects(LogEntry entry);

  /** Like {@link #selects}, but false if the reader remembers that it has had the batch. */
  default boolean mayBeNew(LogEntry entry) {
    return selects(entry);
  }

  /** The keys of all entries that it may want. */
  default SoughtKeys keys() {
    return SoughtKeys.ALL_ROWS;
  }

  /** Whether it wants the events of one tag, without a further condition. */
  default boolean isOneTag() {
    return false;
  }

  /** The slices of all entries that it may want. */
  FeedFilter.SliceRange slices();
}
