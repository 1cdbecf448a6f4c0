// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.page;

import static java.util.stream.Collectors.joining;

import io.holdfast.chaos.page.RunResult.FaultTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The total of all runs, and the waits of the latest ones, as parts of a page. */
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
    List<RunResult> sorted = new ArrayList<>(results);
    sorted.sort(Comparator.comparing(RunResult::startedAt));
    this.runs = sorted.stream().filter(run -> !run.hasBug()).toList();
    this.planted = sorted.stream().filter(RunResult::hasBug).toList();
    this.bugs = List.copyOf(bugs);
  }

  /**
   * Replaces the page's parts between their marks, and writes a drawing of the last run into {@code
   * images}.
   */
  public void write(Path page) throws IOException {
    List<RunResult> current = current();
    String text = replace(Files.readString(page), "runs", total());
    // A page of an earlier build has no place for them.
    if (text.contains("<!-- waits: begin -->")) {
      text = replace(text, "waits", waits(current));
    }
    Files.writeString(page, replace(text, "planted bugs", plantedBugs()));
    if (!current.isEmpty()) {
      Path images = Files.createDirectories(page.resolveSibling("images"));
      Files.writeString(
          images.resolve("reliability-run.svg"), Plot.svg(current.get(current.size() - 1)));
    }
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

  /**
   * The last day's runs that have measured waits with the usual settings. A day without a measured
   * kill does not replace one with it: a run may have spent its time on scheduled steps.
   */
  private List<RunResult> current() {
    List<RunResult> measured =
        runs.stream()
            .filter(run -> !new Waits(run.faultTimes()).isEmpty())
            .filter(run -> run.settings().getOrDefault("overrides", "").isEmpty())
            .filter(run -> !run.setting("faults").contains("STALE_OWNERS"))
            .toList();
    List<RunResult> withKills = measured.stream().filter(ReliabilityPage::measuresKill).toList();
    List<RunResult> best = withKills.isEmpty() ? measured : withKills;
    return measured.stream()
        .filter(run -> day(run).equals(day(best.get(best.size() - 1))))
        .toList();
  }

  private static boolean measuresKill(RunResult run) {
    return run.faultTimes().stream()
        .anyMatch(fault -> fault.kind().equals("kill") && fault.affected() != null);
  }

  private static String waits(List<RunResult> current) {
    if (current.isEmpty()) {
      return "No kept run has measured these waits.\n";
    }
    RunResult last = current.get(current.size() - 1);
    return """
        %s
        These figures come from %s with %s and %s (commit %s, %s). Cassandra %s and Java %s ran on %s processors for all processes (%s). The last run:

        ![Acknowledged appends a second, and what was broken](images/reliability-run.svg)
        """
        .formatted(
            tables(current),
            some(current.size(), "run"),
            some(sum(current, run -> run.faultTimes().size()), "fault"),
            violations(current),
            current.stream().map(run -> run.setting("commit")).distinct().collect(joining(", ")),
            day(last),
            last.setting("cassandra"),
            last.setting("java"),
            last.setting("processors"),
            last.setting("machine"));
  }

  /** One for each load, because a claim queues behind the requests of all clients. */
  private static String tables(List<RunResult> runs) {
    Map<String, List<FaultTime>> byClients = new TreeMap<>();
    for (RunResult run : runs) {
      byClients
          .computeIfAbsent(run.setting("streamClients"), same -> new ArrayList<>())
          .addAll(run.faultTimes());
    }
    return byClients.entrySet().stream()
        .map(
            load ->
                "With `--clients %s`:\n\n%s"
                    .formatted(load.getKey(), new Waits(load.getValue()).table()))
        .collect(joining("\n"));
  }

  private static String day(RunResult run) {
    return run.startedAt().substring(0, 10);
  }

  /** Names each bug that a run has missed, or that has no run. */
  private String plantedBugs() {
    if (planted.isEmpty()) {
      return "No kept run has a planted bug.\n";
    }
    List<String> missed = new ArrayList<>();
    int found = 0;
    for (String bug : bugs) {
      String name = bug.toLowerCase(Locale.ROOT);
      List<RunResult> ofBug = planted.stream().filter(run -> run.bug().equals(bug)).toList();
      long misses = ofBug.stream().filter(run -> run.violations().isEmpty()).count();
      found += misses < ofBug.size() ? 1 : 0;
      if (ofBug.isEmpty()) {
        missed.add(" No run has tried `%s`.".formatted(name));
      } else if (misses > 0) {
        missed.add(
            " It missed `%s` in %s of %s.".formatted(name, misses, some(ofBug.size(), "run")));
      }
    }
    return "In %s, the checker found %s of the %s bugs.%s\n"
        .formatted(some(planted.size(), "kept run"), found, bugs.size(), String.join("", missed));
  }
}
