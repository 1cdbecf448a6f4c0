// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.importing.Choices.Duplicates;
import io.holdfast.cli.importing.Choices.Gaps;
import io.holdfast.cli.importing.ImportFinding.Kind;
import io.holdfast.cli.importing.SourceRows.UnreadableException;
import io.holdfast.internal.cassandra.events.EventRow;
import java.time.Instant;
import java.util.Locale;

/**
 * Turns the faults in the source's events of one id into findings, by the operator's choices. The
 * import of the id stops writing after a <em>problem</em>, but not after a <em>note</em>.
 *
 * @param importedTo the target's highest sequence number. No duplicate up to there is refused
 */
record SourceFaults(Original original, long importedTo, Choices choices, ImportFindings findings) {
  private static final boolean PROBLEM = true;
  private static final boolean NOTE = false;

  void reportUnreadable(long sequenceNr, UnreadableException cause) {
    findings.add(Kind.UNREADABLE, PROBLEM, sequenceNr, "the event: " + cause.getMessage());
  }

  /** Checks an event's size, unless it is imported already. */
  void reportIfTooLarge(EventRow event) {
    if (event.sequenceNr() > importedTo) {
      choices
          .limits()
          .problem(event)
          .ifPresent(problem -> findings.add(Kind.TOO_LARGE, PROBLEM, event.sequenceNr(), problem));
    }
  }

  /** A gap is only a note if the latest snapshot covers it, or if the operator keeps gaps. */
  void reportGap(long first, long last) {
    String missing = "events %s to %s are missing".formatted(first, last);
    // After an event, each missing number costs a filler row. A gap at the beginning is skipped.
    boolean followsEvents = first > original.deletedTo() + 1;
    if (last > Limits.MAX_SEQUENCE_NR || (followsEvents && last - first >= Limits.MAX_GAP)) {
      findings.add(
          Kind.TOO_LARGE,
          PROBLEM,
          first,
          String.format(
              Locale.ROOT,
              "%s, above the limit of %,d; if a snapshot has the state, delete the earlier events",
              missing,
              followsEvents ? Limits.MAX_GAP : Limits.MAX_SEQUENCE_NR));
    } else if (last <= original.coveredTo()) { // the number of the latest snapshot
      findings.add(Kind.GAP, NOTE, first, missing + "; a snapshot has the state after them");
    } else if (choices.gaps() == Gaps.KEEP) {
      findings.add(Kind.GAP, NOTE, first, missing + "; the actor recovers without them");
    } else {
      findings.add(Kind.GAP, PROBLEM, first, missing + "; restore them, or give --gaps keep");
    }
  }

  void reportDuplicate(EventRow event) {
    boolean refused = choices.duplicates() == Duplicates.REFUSE && event.sequenceNr() > importedTo;
    findings.add(
        Kind.DUPLICATE,
        /* problem= */ refused,
        event.sequenceNr(),
        "two writers wrote at once; %s the event of writer %s from %s"
            .formatted(
                refused
                    ? "delete the wrong rows, or give --duplicates discard to leave out"
                    : "left out is",
                event.writerUuid(),
                Instant.ofEpochMilli(event.timestampMillis())));
  }
}
