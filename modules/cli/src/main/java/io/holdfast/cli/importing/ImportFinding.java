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
    DUPLICATE,
    GAP,
    TOO_LARGE,
    UNREADABLE,
    CLASH,
    DIFFERENT,
    BEHIND,
    REMOVED,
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
