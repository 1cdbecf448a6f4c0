// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import io.holdfast.internal.writerlog.LogEntry;

/**
 * The part of a log entry that a reader still needs.
 *
 * @param index of the entry in its row
 * @param fromSequenceNr the first event of the part; the reader has used the events below it
 */
public record EntryPart(LogEntry entry, int index, long fromSequenceNr) {
  public long events() {
    return entry.lastSequenceNr() - fromSequenceNr + 1;
  }
}
