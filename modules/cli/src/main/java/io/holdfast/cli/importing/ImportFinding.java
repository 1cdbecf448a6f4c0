// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import com.fasterxml.jackson.annotation.JsonValue;
import io.holdfast.cli.common.Printable;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Something about a persistence id that people must know.
 *
 * @param problem whether the id is not equal on both sides because of it; otherwise it is a note
 * @param sequenceNr where it begins; null if it is about the whole id
 */
record ImportFinding(
    String persistenceId, Kind kind, boolean problem, @Nullable Long sequenceNr, String detail) {
  enum Kind {
    /** Two writers wrote to the id at once. */
    DUPLICATE,
    /** The source lacks events. */
    GAP,
    /** An event, a snapshot or the id is above a limit. */
    TOO_LARGE,
    /** A row has no bytes, or has the format of an early akka-persistence-cassandra. */
    UNREADABLE,
    /** The id has other events in the target. */
    CLASH,
    /** Events or snapshots were changed after their import. */
    DIFFERENT,
    /** The source has changes that the target lacks. */
    BEHIND,
    /** The source has lost an imported id, or all its events. */
    REMOVED,
    /** Cassandra has not answered, or the id kept changing. */
    FAILED;

    @JsonValue
    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  String line() {
    return Printable.of(
        "%s%s: %s%s: %s"
            .formatted(
                problem ? "" : "note: ",
                kind.label(),
                persistenceId,
                sequenceNr == null ? "" : " at " + sequenceNr,
                detail));
  }
}
