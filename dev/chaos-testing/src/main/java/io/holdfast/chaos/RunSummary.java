// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import io.holdfast.chaos.page.RunResult;
import io.holdfast.chaos.page.RunResult.Found;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A run of a series, as a row of a table.
 *
 * @param hasVerdict false if the run has failed, or its history could not be checked
 * @param seconds from the start of the applications to the end
 * @param shownAfterSeconds when the history had its first violation; 0 without any
 * @param found for people
 */
record RunSummary(
    long seed,
    boolean hasVerdict,
    long acknowledged,
    long seconds,
    int faults,
    boolean hasViolations,
    long shownAfterSeconds,
    String found) {
  static RunSummary failed(long seed, String why) {
    return new RunSummary(seed, false, 0, 0, 0, false, 0, why);
  }

  static RunSummary of(RunResult run) {
    if (run.isInconclusive()) {
      return failed(run.seed(), "not checked completely: " + String.join(" ", run.notices()));
    }
    List<Found> found = run.found();
    return new RunSummary(
        run.seed(),
        true,
        run.count("ok"),
        (long) run.seconds(),
        run.faultTimes().size(),
        !found.isEmpty(),
        Math.round(found.stream().mapToDouble(Found::atSeconds).min().orElse(0)),
        found.isEmpty()
            ? "nothing found"
            : found.stream()
                .map(one -> String.format(Locale.ROOT, "%s %,d", one.kind(), one.times()))
                .collect(Collectors.joining(", ", "found ", "")));
  }

  boolean isFine() {
    return hasVerdict && !hasViolations;
  }
}
