// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.page;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** The total of all runs, and the planted bugs that they found, as parts of a page. */
public final class ReliabilityPage {
  private final List<RunResult> runs;
  private final List<RunResult> planted;
  private final List<String> bugs;

  /**
   * Of all runs.
   *
   * @param bugs all that can be planted
   */
  public ReliabilityPage(List<RunResult> results, List<String> bugs) {
    this.runs = results.stream().filter(run -> !run.hasBug()).toList();
    this.planted = results.stream().filter(RunResult::hasBug).toList();
    this.bugs = List.copyOf(bugs);
  }

  /** Replaces the page's parts between their marks. */
  public void write(Path page) throws IOException {
    String text = replace(Files.readString(page), "runs", total());
    Files.writeString(page, replace(text, "planted bugs", plantedBugs()));
  }

  private static String replace(String text, String name, String part) {
    String beginMark = "<!-- %s: begin -->\n".formatted(name);
    String endMark = "<!-- %s: end -->".formatted(name);
    int begin = text.indexOf(beginMark);
    int end = text.indexOf(endMark);
    if (begin < 0 || end < begin) {
      throw new IllegalArgumentException(
          "the page has no lines '%s' and '%s' to write between"
              .formatted(beginMark.strip(), endMark));
    }
    return text.substring(0, begin + beginMark.length()) + part + text.substring(end);
  }

  private static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  private static String some(long count, String what) {
    return "%s %s%s".formatted(number(count), what, count == 1 ? "" : "s");
  }

  private static long sum(List<RunResult> runs, ToLongFunction<RunResult> count) {
    return runs.stream().mapToLong(count).sum();
  }

  private static String violations(List<RunResult> runs) {
    long violations = sum(runs, RunResult::countViolations);
    return violations == 0 ? "no violation" : some(violations, "violation");
  }

  private String total() {
    return "In %s, %s were acknowledged, %s of them appends, and %s were injected. The checker found %s.\n"
        .formatted(
            some(runs.size(), "run"),
            some(sum(runs, run -> run.count("ok")), "operation"),
            number(sum(runs, run -> run.acknowledgedPerSecond().stream().mapToLong(n -> n).sum())),
            some(sum(runs, run -> run.faultTimes().size()), "fault"),
            violations(runs));
  }

  /** Names each bug that a run has missed, or that has no run. */
  private String plantedBugs() {
    if (planted.isEmpty()) {
      return "No kept run has a planted bug.\n";
    }
    List<String> missed = new ArrayList<>();
    List<String> untried = new ArrayList<>();
    int found = 0;
    for (String bug : bugs) {
      String name = bug.toLowerCase(Locale.ROOT);
      List<RunResult> ofBug = planted.stream().filter(run -> run.bug().equals(bug)).toList();
      long misses = ofBug.stream().filter(run -> run.violations().isEmpty()).count();
      found += misses < ofBug.size() ? 1 : 0;
      if (ofBug.isEmpty()) {
        untried.add("`%s`".formatted(name));
      } else if (misses > 0) {
        missed.add(
            " It missed `%s` in %s of %s.".formatted(name, misses, some(ofBug.size(), "run")));
      }
    }
    if (!untried.isEmpty()) {
      missed.add(" These bugs have no kept run: %s.".formatted(String.join(", ", untried)));
    }
    return "In %s, the checker found %s of %s.%s\n"
        .formatted(
            some(planted.size(), "kept run"),
            found,
            some(bugs.size() - untried.size(), "planted bug"),
            String.join("", missed));
  }
}
