// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.verify.Finding;
import io.holdfast.cli.verify.FindingKind;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a {@link Mend} of a stream has taken effect. Cassandra also acknowledges a write that
 * is hidden by data with a later write time, so only a read can tell. Each method throws a {@link
 * HiddenChangeException}, or passes.
 *
 * <p>An <em>epoch</em> is the write time of one owner's rows, and grows with each takeover. A
 * takeover removes two kinds of <em>leftovers</em>: the rows of deleted events, whatever their
 * epoch, and the rows that an earlier owner wrote after it had lost the stream.
 */
final class ReadBack {
  private ReadBack() {}

  /**
   * Checks that the stream has a later owner, and that the leftovers among the findings are gone.
   *
   * @param before the stream's row before the take-over
   */
  static void takenOver(Reads reads, List<Finding> findings, StreamOwnership before) {
    Optional<StreamOwnership> now = reads.owner(findings.get(0).subject());
    if (now.isEmpty() || now.get().epoch() <= before.epoch()) {
      throw new HiddenChangeException("the stream has no new owner");
    }
    for (Finding finding : findings) {
      if (finding.kind() == FindingKind.UNDELETED_EVENTS) {
        eventsGone(reads, finding, Long.MAX_VALUE);
      } else if (finding.kind() == FindingKind.UNCLEARED_EVENTS) {
        eventsGone(reads, finding, before.epoch());
      }
    }
  }

  /** Checks that the finding's events have no row left that was written before an epoch. */
  static void eventsGone(Reads reads, Finding finding, long epoch) {
    Partitions partitions = reads.keyspace().partitions();
    for (long p = partitions.lowestOf(finding.first());
        p <= partitions.highestOf(finding.last());
        p++) {
      reads.forEachPage(
          reads.keyspace().scanEvents(finding.subject(), p, finding.first(), finding.last()),
          rows -> {
            for (StoredEvent row : rows) {
              if (row.epoch() < epoch) {
                throw new HiddenChangeException(
                    "event %s still has a row".formatted(row.sequenceNr()));
              }
            }
          });
    }
  }
}
