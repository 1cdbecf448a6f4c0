// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.List;

/**
 * Finds copies that should be gone. A <em>copy</em> repeats a small batch's events for the feed.
 * The first deletion in a stream removes all of its copies, also those of events that stay. So any
 * copy of a stream with deleted events is <em>stale</em>. A missing or damaged copy is no fault:
 * readers take the stream instead.
 *
 * @param knowledge the results of earlier passes. They have added a key to the filter {@code
 *     stored} for each stream with deleted events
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
    reads.count(batches.size()); // For the limit on the rate of reads.
    for (LogEntry batch : batches) {
      long deletionKey = KeyFilter.deletion(batch.persistenceId());
      if (knowledge.stored().mayHave(deletionKey) && isStale(batch)) {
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

  /**
   * Reads the stream's row, and then the copy again. The order matters: a deletion removes the
   * copies before the stream's row shows it.
   */
  private boolean isStale(LogEntry batch) {
    return reads.owner(batch.persistenceId()).filter(row -> row.deletedTo() > 0).isPresent()
        && reads.get(keyspace -> keyspace.hasCopy(batch));
  }
}
