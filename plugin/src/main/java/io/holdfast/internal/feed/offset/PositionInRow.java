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
 * <p>{@code keepsAwaited} matters only in a row that <em>adopts</em> batches, that is, logs a
 * previous owner's batches again. It tells a resuming reader whether it may skip a batch because it
 * has passed the original entry:
 *
 * <ol>
 *   <li>A reader passes the entries of streams a, b and c in log A. It delivers c's event. Those of
 *       a and b are still missing, so its offset lists their entries as <em>awaited</em>.
 *   <li>A row of log B adopts all three batches. The reader delivers a's event, and stops.
 *   <li>With the flag, the offset still lists b's entry. The resuming reader trusts that list: it
 *       delivers b's event, and skips c's if log A shows it as acknowledged.
 *   <li>An earlier release dropped both entries from the list at the start of the row, and set no
 *       flag. Trusting that list could lose b's event. So without the flag, the reader ignores
 *       original entries for the rest of the row, and may deliver c's event twice.
 * </ol>
 *
 * <p>{@code isLastMatch} keeps the offset of a rarely used tag from expiring:
 *
 * <ol>
 *   <li>Row 7 has one batch, with events 1 and 2. Only event 1 has tag x, so the last offset that a
 *       reader of x gets is in the middle of row 7.
 *   <li>Retention deletes row 7. The log's <em>summary</em> says only that the row had tag x.
 *   <li>Without the flag, the resuming reader must assume that it has missed an event, and fails
 *       with an {@code ExpiredOffsetException}. With the flag, it continues after row 7.
 * </ol>
 *
 * @param writer the number of the log's writer
 * @param entry the index of the batch with the last delivered event; all earlier batches are done
 * @param sequenceNr the last delivered event of that batch
 * @param keepsAwaited whether the row adopts batches, and the offset still lists the awaited
 *     entries of those that are not delivered yet
 * @param isLastMatch whether the rest of the row has no event with the reader's {@linkplain
 *     #isOneTag single tag}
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
   * Whether a filter asks for one tag and nothing else. Only such filters set and trust {@link
   * #isLastMatch}, because an offset does not record its filter, and a reader may resume with a
   * wider one. If a reader of "x or y" trusted the flag from a reader of x, it would miss the y in
   * the rest of the row. No filter for one tag is a wider form of another.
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
