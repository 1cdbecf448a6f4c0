// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import io.holdfast.internal.writerlog.LogEntry;

/**
 * The part of a log entry that a reader still needs.
 *
 * @param index of the entry in its row
 * @param fromSequenceNr the first event of the part; the reader has used the events below it
 */
record EntryPart(LogEntry entry, int index, long fromSequenceNr) {
  long events() {
    return entry.lastSequenceNr() - fromSequenceNr + 1;
  }
}
