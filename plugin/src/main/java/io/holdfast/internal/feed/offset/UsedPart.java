// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import io.holdfast.feed.FeedFilter;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The used part of a row.
 *
 * @param writer the number of the row's writer
 * @param entry the index of the last entry of which events have been used; all entries before it
 *     are completely used
 * @param sequenceNr the last event of that entry that has been used
 * @param keepsAwaited whether the row adopts batches, and the offset still awaits those of their
 *     originals that the reader awaited before the row. Offsets of earlier builds do not
 * @param isLastMatch whether the rest of the row has no event for the reader's {@linkplain
 *     #isOneTag one tag}. The offset then outlives the row
 */
public record UsedPart(
    long writer, int entry, long sequenceNr, boolean keepsAwaited, boolean isLastMatch) {
  public UsedPart(long writer, int entry, long sequenceNr) {
    this(writer, entry, sequenceNr, false);
  }

  public UsedPart(long writer, int entry, long sequenceNr, boolean keepsAwaited) {
    this(writer, entry, sequenceNr, keepsAwaited, false);
  }

  /**
   * Whether a filter asks for one tag and nothing else. An offset does not name its filter, so only
   * these set and trust {@link #isLastMatch}: none of them includes another.
   */
  public static boolean isOneTag(FeedFilter filter) {
    Map<String, Set<String>> conditions = filter.conditions();
    return conditions.size() == 1
        && conditions.getOrDefault("tag", Set.of()).size() == 1
        && filter.sliceRange().equals(FeedFilter.all().sliceRange());
  }

  UsedPart withLastMatch(boolean isLast) {
    return new UsedPart(writer, entry, sequenceNr, keepsAwaited, isLast);
  }

  boolean endsWithSameEvent(@Nullable UsedPart other) {
    return other != null
        && writer == other.writer
        && entry == other.entry
        && sequenceNr == other.sequenceNr;
  }

  UsedPart beforeEvent() {
    return new UsedPart(writer, entry, sequenceNr - 1, keepsAwaited);
  }
}
