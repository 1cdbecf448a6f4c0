// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.common.Plural;
import io.holdfast.cli.importing.Choices.Mode;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run.
 *
 * @param complete whether the run has visited all ids
 * @param idsUnchanged the ids that an import has passed over
 * @param idsContinued the ids to which an application has written later events in Holdfast
 * @param events how many events were read in the source; likewise {@code snapshots}
 * @param offset the place in the feed after all imported events; only after an import
 * @param expectedStopSeconds how long an import will take if nothing changes; only after a complete
 *     run
 * @param millisPerChangedId what each changed id has added to this import
 * @param settings those that need action
 */
record ImportReport(
    Mode mode,
    String source,
    boolean complete,
    long ids,
    long idsUnchanged,
    long idsWithProblems,
    long idsContinued,
    long events,
    long snapshots,
    long eventsWritten,
    long snapshotsWritten,
    @Nullable String offset,
    @Nullable Long expectedStopSeconds,
    @Nullable Long millisPerChangedId,
    List<SettingAdvice> settings,
    List<ImportFinding> findings,
    long findingsLeftOut) {
  void print(PrintWriter out) {
    settings.forEach(setting -> out.println(setting.line()));
    findings.forEach(finding -> out.println(finding.line()));
    if (findingsLeftOut > 0) {
      out.printf(
          "%s not shown; --report lists all.%n",
          Plural.of(findingsLeftOut, "more finding is", "more findings are"));
    }
    out.printf(
        "Read %s, %s and %s of %s.%n",
        Plural.of(ids, "id"), Plural.of(events, "event"), Plural.of(snapshots, "snapshot"), source);
    if (mode == Mode.IMPORT) {
      out.printf(
          "Wrote %s and %s. --verify also compares those of earlier runs.%n",
          Plural.of(eventsWritten, "event"), Plural.of(snapshotsWritten, "snapshot"));
    }
    if (idsContinued > 0) {
      out.printf(
          Locale.ROOT, "Ids that the application has continued in Holdfast: %,d%n", idsContinued);
    }
    if (expectedStopSeconds != null) {
      out.printf(
          Locale.ROOT,
          "Expect a stop of about %,d s for the last run, plus %s for each id that changes until then.%n",
          expectedStopSeconds,
          millisPerChangedId == null ? "the time" : millisPerChangedId + " ms");
    }
    if (!complete) {
      out.println("The run has ended early. An import goes on with the same command.");
    } else if (idsWithProblems > 0) {
      out.printf(
          Locale.ROOT,
          mode == Mode.DRY_RUN
              ? "Ids that cannot be imported as they are: %,d%n"
              : "Ids that are not equal, and must not be used in Holdfast yet: %,d%n",
          idsWithProblems);
    } else {
      out.println(mode == Mode.DRY_RUN ? "Nothing stands in the way." : "All ids are equal.");
    }
    if (offset != null) {
      out.println("Offset after the imported events: " + offset);
    }
  }
}
