// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import java.util.UUID;

/**
 * A batch as a writer log has it.
 *
 * @param writer whose log it is
 * @param position the row of the log
 * @param index the index of the batch in that row
 */
public record LoggedBatch(
    UUID writer,
    long position,
    int index,
    String persistenceId,
    long firstSequenceNr,
    long lastSequenceNr,
    long epoch) {
  public static LoggedBatch of(Taken row, int index, LogEntry entry) {
    return new LoggedBatch(
        row.writer(),
        row.row().position(),
        index,
        entry.persistenceId(),
        entry.firstSequenceNr(),
        entry.lastSequenceNr(),
        entry.epoch());
  }
}
