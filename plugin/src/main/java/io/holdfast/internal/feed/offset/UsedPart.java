// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

/**
 * The used part of a row.
 *
 * @param writer the number of the row's writer
 * @param entry the index of the last entry of which events have been used; all entries before it
 *     are completely used
 * @param sequenceNr the last event of that entry that has been used
 */
public record UsedPart(long writer, int entry, long sequenceNr) {}
