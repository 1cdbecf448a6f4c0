// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.List;

/**
 * Finds copies of events whose stream has deleted events. A missing or damaged copy is no fault:
 * readers take the stream instead.
 */
record CopyPass(Reads reads, Knowledge knowledge) {

  Pass copies() {
    return Pass.overRanges(
        "Copies of events",
        reads,
        reads.keyspace()::scanCopies,
        range -> reads.forEachPage(range, page -> page.forEach(this::check)));
  }

  private void check(List<LogEntry> batches) {
    reads.count(batches.size());
    for (LogEntry batch : batches) {
      if (knowledge.stored().mayHave(KeyFilter.deletion(batch.persistenceId())) && isStale(batch)) {
        knowledge
            .findings()
            .add(
                new Finding(
                    FindingKind.STALE_COPIES,
                    batch.persistenceId(),
                    batch.firstSequenceNr(),
                    batch.lastSequenceNr()));
      }
    }
  }

  /** The order matters: a deletion removes the copies before the stream's row shows it. */
  private boolean isStale(LogEntry batch) {
    return reads.owner(batch.persistenceId()).filter(row -> row.deletedTo() > 0).isPresent()
        && reads.get(keyspace -> keyspace.hasCopy(batch));
  }
}
