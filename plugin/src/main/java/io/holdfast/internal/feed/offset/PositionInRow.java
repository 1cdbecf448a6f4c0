// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import io.holdfast.feed.FeedFilter;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The component of a feed offset that points into the middle of a writer log's row. A row lists
 * several batches, each with several events, and a reader must be able to resume after any of these
 * events.
 *
 * @param writer the number of the log's writer
 * @param entry the index of the batch with the last delivered event; all earlier batches are done
 * @param sequenceNr the last delivered event of that batch
 * @param keepsAwaited matters only if the row logs a previous owner's batches again: whether the
 *     offset still lists their original entries as awaited. False in offsets of earlier releases
 * @param isLastMatch whether the rest of the row has no event with the reader's {@linkplain
 *     #isOneTag single tag}. The offset then stays valid even after retention has deleted the row
 */
public record PositionInRow(
    long writer, int entry, long sequenceNr, boolean keepsAwaited, boolean isLastMatch) {
  public PositionInRow(long writer, int entry, long sequenceNr) {
    this(writer, entry, sequenceNr, false);
  }

  public PositionInRow(long writer, int entry, long sequenceNr, boolean keepsAwaited) {
    this(writer, entry, sequenceNr, keepsAwaited, false);
  }

  /**
   * Whether a filter asks for one tag and nothing else. An offset does not record its filter, so
   * only such filters set and trust {@link #isLastMatch}: none of them is a wider form of another.
   */
  public static boolean isOneTag(FeedFilter filter) {
    Map<String, Set<String>> conditions = filter.conditions();
    return conditions.size() == 1
        && conditions.getOrDefault("tag", Set.of()).size() == 1
        && filter.sliceRange().equals(FeedFilter.all().sliceRange());
  }

  PositionInRow withLastMatch(boolean isLast) {
    return new PositionInRow(writer, entry, sequenceNr, keepsAwaited, isLast);
  }

  boolean endsWithSameEvent(@Nullable PositionInRow other) {
    return other != null
        && writer == other.writer
        && entry == other.entry
        && sequenceNr == other.sequenceNr;
  }

  PositionInRow beforeEvent() {
    return new PositionInRow(writer, entry, sequenceNr - 1, keepsAwaited);
  }
}
