// SPDX-License-Identifier: Apache-2.0
/**
 * The content of an offset of the feed, and how offsets are compared, merged and divided.
 *
 * <p>Writers are numbered from 1. Each has a log of rows, a row has entries, and an entry stands
 * for a batch of events. An offset ({@link FeedPosition}) says how much of each log a reader has
 * used, that is, delivered or skipped. For example, {@code 7:2.40,4-5@2.3.17@p1} means:
 *
 * <pre>{@code
 * 7        the logs from writer 7 on are not begun                   nextWriter
 * 2.40     log 2 continues with row 40                               positions
 * 4-5      logs 4 and 5 are not begun; 1, 3 and 6 are finished       unread
 * 2.3.17   row 40 of log 2 is used up to event 17 of its entry 3     positionInRow
 * p1       event 17 is split, and only its first part is used        usedEventParts
 * }</pre>
 *
 * <p>So a {@link PositionInRow} is a part of a row, while upcasters and adapters split an
 * <em>event</em> into parts. A reader that scans all streams before the logs has a {@link
 * StreamPlace} instead of a used part. A merged offset ({@link SliceOffsets}) has a whole offset
 * for each range of slices.
 *
 * <p>Offsets are stored, so this syntax may only grow:
 *
 * <ul>
 *   <li>An offset begins with {@code store-id:}, except at the beginning of the feed, whose offset
 *       is {@code 1}.
 *   <li>In the used part of a row of adopted batches, the writer number has a leading zero. It says
 *       that the offset still lists the awaited entries that this row adopts. A leading zero of the
 *       sequence number says that the rest of the row does not have the reader's tag, so that the
 *       offset outlives the row. Only readers of one tag, without a further condition, set and
 *       trust it.
 *   <li><code>&#64;s</code> instead of a used part: the reader reads the streams first, in the
 *       order of their tokens, and then the logs. After the {@code s} comes the last event that it
 *       has used: the stream's id (UTF-8 in hexadecimal digits), a dot and the sequence number.
 *   <li><code>&#64;wnumber.position.entry</code>, any number of times: the reader has passed this
 *       early entry, and awaits its event. A subscription stores such an offset only as its
 *       beginning, or in a {@code rescale}.
 *   <li><code>&#64;w0number.position.entry</code>, from schema version 10 on: the reader has
 *       decided this overdue row itself, and has had its matching entries up to this one. Each
 *       exception follows as <code>&#64;w00number.position.entry</code>. Earlier releases take both
 *       forms for awaited entries, so retention keeps the row for a durable subscription.
 *   <li><code>slices:min-max:offset&#64;&#64;min-max:offset…</code> is a merged offset.
 * </ul>
 *
 * <p><b>Tests.</b> In this package, start with {@code FeedPositionTest} and {@code
 * NumberRangesTest}. In {@code dev/integration-tests}, see {@code it.query.ExactResumptionTest}.
 */
@NullMarked
package io.holdfast.internal.feed.offset;

import org.jspecify.annotations.NullMarked;
