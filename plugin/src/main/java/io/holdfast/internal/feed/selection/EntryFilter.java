// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.feed.summary.SoughtKeys;
import io.holdfast.internal.writerlog.LogEntry;

/**
 * Decides which entries of the writer logs one feed reader wants. An entry stands for a batch of
 * events, and has its stream id, types and tags, so the reader can filter before it fetches any
 * event. The other methods describe the filter, so that whole rows can be skipped without being
 * read.
 */
public interface EntryFilter {
  /**
   * Whether the reader wants an entry. Called once per entry, in order, so it may keep state.
   *
   * @param from the entry's first sequence number, or a later one if the reader resumes within the
   *     batch
   */
  boolean wants(LogEntry entry, long from);

  /** Whether the entry matches the filter. Has no side effects. */
  boolean selects(LogEntry entry);

  /** Like {@link #selects}, but false if the reader remembers that it has had the batch. */
  default boolean mayBeNew(LogEntry entry) {
    return selects(entry);
  }

  /** The keys to look up in a log's index, which cover all entries that may match. */
  default SoughtKeys keys() {
    return SoughtKeys.ALL_ROWS;
  }

  /** Whether it wants the events of one tag, without a further condition. */
  default boolean isOneTag() {
    return false;
  }

  /** The range of slices (shares of the streams, by hash) of all entries that may match. */
  FeedFilter.SliceRange slices();
}
