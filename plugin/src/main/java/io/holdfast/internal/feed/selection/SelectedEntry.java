// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import io.holdfast.internal.writerlog.LogEntry;

/**
 * A writer log's entry for one batch of events, as a feed reader has selected it. The reader
 * usually needs the whole batch, but only its remaining events if it resumes in the middle.
 *
 * @param index the entry's index in its log row
 * @param fromSequenceNr the first event that is needed; the reader has already had those below it
 */
public record SelectedEntry(LogEntry entry, int index, long fromSequenceNr) {
  public long events() {
    return entry.lastSequenceNr() - fromSequenceNr + 1;
  }
}
