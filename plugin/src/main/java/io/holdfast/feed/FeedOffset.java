// SPDX-License-Identifier: Apache-2.0
package io.holdfast.feed;

import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.SliceOffsets;
import java.time.Instant;
import java.util.Map;
import org.apache.pekko.persistence.query.Offset;

/**
 * A position in the feed of all events: where a reader begins, or how far it has read.
 *
 * <p>Every event comes with the offset after it. A reader that begins at this offset receives the
 * events that follow, with any filter. If an upcaster or an event adapter splits an event, each
 * part has its own offset.
 *
 * <p>An offset is a vector with a position for each writer whose log the reader has begun and not
 * finished. It takes about ten bytes per node. Dead nodes whose logs are not closed yet count as
 * well, and so do up to a few dozen stopped writers while a reader is catching up. Offsets have no
 * meaningful order. An offset is valid only in the store that it comes from; other stores refuse it
 * with a {@link ForeignOffsetException}.
 *
 * <p>{@link #toString} and {@link #parse} convert an offset to a string and back. The string
 * consists of letters, digits and {@code : . , @ -}, and fits into an HTTP header. Offset stores
 * can save offsets, because Pekko's serialization supports them. Immutable. Applications must not
 * extend this class.
 */
public abstract class FeedOffset extends Offset {
  /** For internal use only. */
  protected FeedOffset() {}

  /**
   * The position before the first event that was logged. If old log rows are deleted ({@code
   * feed.retention}), readers that begin there fail with an {@link ExpiredOffsetException}, and
   * {@link #streamsFirst} takes its place.
   */
  public static FeedOffset beginning() {
    return FeedPosition.BEGINNING;
  }

  /**
   * A position before every stored event, including those that are not in any log: events that were
   * written while {@code holdfast.journal.feed} was off or by a build that predates the logs, and
   * events whose log rows have been deleted.
   *
   * <p>The reader receives the events of one stream after the other, and then continues with the
   * events that were logged since it began. An event that is written in the meantime may be
   * delivered twice. While the streams are read, an offset contains the id of a stream, in
   * hexadecimal digits.
   */
  public static FeedOffset streamsFirst() {
    return FeedPosition.STREAMS_FIRST;
  }

  /**
   * The end of the feed when the reader begins. Events that are acknowledged later follow. If an
   * append to several streams is in flight, the reader may receive its events for only some of the
   * streams.
   */
  public static FeedOffset now() {
    return FeedPosition.NOW;
  }

  /**
   * The position before the first event that was logged at this time or later, by the clock of the
   * node that wrote it. Some earlier events may follow as well.
   */
  public static FeedOffset since(Instant time) {
    return FeedPosition.atTime(time);
  }

  /**
   * One offset for ranges of slices that were read separately. A reader that begins at it continues
   * each slice exactly where its range left off. Use it to switch to fewer, more or different
   * ranges.
   *
   * <p>The offsets of events are as long as the merged one until the reader has caught up. A reader
   * that asks for slices outside the ranges is refused. Queries for durable states do not accept a
   * merged offset.
   *
   * @param offsets by range. For a range that has no stored offset, the offset at which it begins.
   *     Pekko's {@code NoOffset} and {@code TimestampOffset} mean the same as in queries
   * @throws IllegalArgumentException if there are no ranges, if they overlap or have a gap, or if
   *     an offset means nothing in a feed
   */
  public static FeedOffset merge(Map<FeedFilter.SliceRange, ? extends Offset> offsets) {
    return SliceOffsets.merge(offsets);
  }

  /**
   * Parses a string returned by {@link #toString}.
   *
   * @throws IllegalArgumentException if the string is not an offset
   */
  public static FeedOffset parse(String text) {
    return FeedPosition.parse(text);
  }

  /** The string form; see {@link #parse}. */
  @Override
  public abstract String toString();
}
