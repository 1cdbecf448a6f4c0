// SPDX-License-Identifier: Apache-2.0
/**
 * The content of an offset of the feed, and how offsets are compared, merged and divided.
 *
 * <p>Writers are numbered from 1. Each has a log of rows, a row has entries, and an entry stands
 * for a batch of events. An offset ({@link FeedPosition}) says how much of each log a reader has
 * <em>used</em>, that is, delivered or skipped. For example, {@code 7:2.40,4-5@2.3.17@p1} means:
 *
 * <pre>{@code
 * 7        the logs from writer 7 on are not begun                   nextWriter
 * 2.40     log 2 continues with row 40                               positions
 * 4-5      logs 4 and 5 are not begun; 1, 3 and 6 are finished       unread
 * 2.3.17   row 40 of log 2 is used up to event 17 of its entry 3     usedPart
 * p1       event 17 is split, and only its first part is used        usedEventParts
 * }</pre>
 *
 * <p>So a {@link UsedPart} is a part of a <em>row</em>, while upcasters and adapters split an
 * <em>event</em> into parts. A reader that scans all streams before the logs has a {@link
 * StreamPlace} instead of a used part. A <em>merged</em> offset ({@link SliceOffsets}) has a whole
 * offset for each range of slices. {@code docs/internals/storage-format.md} has the full syntax.
 */
@NullMarked
package io.holdfast.internal.feed.offset;

import org.jspecify.annotations.NullMarked;
