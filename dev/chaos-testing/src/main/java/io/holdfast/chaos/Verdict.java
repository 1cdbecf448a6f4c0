// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.chaos.checker.Coverage;
import io.holdfast.chaos.checker.Op;
import io.holdfast.chaos.checker.Report;
import io.holdfast.chaos.checker.Violation;
import io.holdfast.chaos.checker.WaitCheck;
import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.page.Waits;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The findings of a check, for people and as JSON.
 *
 * @param drawings of the first violations
 */
record Verdict(Path history, Report report, List<Path> drawings) {
  private static final List<String> OUTCOMES =
      List.of("ok", "conflict", "refused", "unavailable", "unknown");

  void print(PrintWriter out) {
    HistoryRecord.Header header = report.history().header();
    out.printf("History: %s%n", history);
    out.printf(
        Locale.ROOT,
        "  seed %d, started %s, %.1f s, %,d streams%n",
        header.seed(),
        header.startedAt(),
        report.history().lastAt() / 1e9,
        report.history().streams().size());
    printOperations(out);
    out.printf(
        Locale.ROOT,
        "Calls that ended unknown: %,d of %,d%n",
        report.total("unknown"),
        report.total());
    if (!report.deliveries().isEmpty()) {
      out.printf("Events delivered, with duplicates: %s%n", counts(report.deliveries()));
    }
    if (!report.faults().isEmpty()) {
      out.printf("Faults: %s%n", counts(report.faults()));
    }
    printCoverage(out);
    printWaits(out);
    report.notices().forEach(notice -> out.printf("Note: %s%n", notice));
    printVerdict(out);
  }

  private void printCoverage(PrintWriter out) {
    out.println("Reached:");
    Coverage.of(report.history())
        .forEach((name, count) ->
            out.printf(
                Locale.ROOT, "  %-32s%,9d%s%n", name, count, count == 0 ? "  (not reached)" : ""));
  }

  private void printWaits(PrintWriter out) {
    Waits waits = new Waits(new Availability(report.history()).faults());
    if (!waits.isEmpty()) {
      out.println(
          "Wait of the slowest stream of each broken application, asked through the others:");
      waits.lines().forEach(line -> out.printf("  %s%n", line));
      out.print(waits.table());
    }
    new WaitCheck(report.history())
        .longest()
        .ifPresent(wait ->
            out.printf(
                "Longest wait without a fault that could affect the stream: %s, of '%s'%n",
                wait.text(), wait.stream()));
  }

  private void printOperations(PrintWriter out) {
    out.printf(Locale.ROOT, "%-14s", "Operations");
    OUTCOMES.forEach(outcome ->
        out.printf(Locale.ROOT, "%13s", outcome.equals("ok") ? "acknowledged" : outcome));
    out.println();
    report
        .operations()
        .forEach((kind, counts) -> {
          out.printf(Locale.ROOT, "  %-12s", kind);
          OUTCOMES.forEach(
              outcome -> out.printf(Locale.ROOT, "%,13d", counts.getOrDefault(outcome, 0L)));
          out.println();
        });
  }

  private static String counts(Map<String, Long> counts) {
    return counts.entrySet().stream()
        .map(entry -> String.format(Locale.ROOT, "%s %,d", entry.getKey(), entry.getValue()))
        .collect(Collectors.joining(", "));
  }

  private void printVerdict(PrintWriter out) {
    if (report.violations().isEmpty() && !report.notices().isEmpty()) {
      out.println("Verdict: the history could not be checked completely. See the notes above.");
      return;
    }
    if (report.violations().isEmpty()) {
      out.printf(
          Locale.ROOT,
          "Verdict: nothing found in %,d operations, %,d of them acknowledged.%n",
          report.total(),
          report.total("ok"));
      out.println("  No acknowledged event was lost, doubled, replaced or reordered.");
      return;
    }
    out.printf(
        Locale.ROOT,
        "Verdict: %,d violations in %,d operations.%n",
        report.violations().size(),
        report.total());
    for (int i = 0; i < report.violations().size() && i < Math.max(20, drawings.size()); i++) {
      Violation violation = report.violations().get(i);
      out.printf(
          "  %s in stream '%s'%s. %s%n    %s%n",
          violation.kind(),
          violation.stream(),
          violation.repetitions() > 1
              ? String.format(Locale.ROOT, ", %,d times", violation.repetitions())
              : "",
          violation.kind().meaning(),
          violation.text());
      if (i < drawings.size()) {
        out.printf("    Look at %s%n", drawings.get(i));
      }
    }
  }

  /** Writes it as JSON. Other files are named relative to this one, so that all can be moved. */
  void write(Path file) throws IOException {
    Path folder = file.toAbsolutePath().resolveSibling("");
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("history", from(folder, history));
    json.put("seed", report.history().header().seed());
    json.put("startedAt", report.history().header().startedAt());
    json.put("settings", report.history().header().settings());
    json.put("seconds", report.history().lastAt() / 1e9);
    json.put("streams", report.history().streams().size());
    json.put("operations", report.operations());
    json.put("deliveries", report.deliveries());
    json.put("faults", report.faults());
    json.put("reached", Coverage.of(report.history()));
    Availability availability = new Availability(report.history());
    json.put("acknowledgedPerSecond", availability.perSecond());
    json.put("faultTimes", availability.faults());
    json.put("notices", report.notices());
    json.put("violations", violations(folder));
    JsonMapper.builder().build().writerWithDefaultPrettyPrinter().writeValue(file.toFile(), json);
  }

  private static String from(Path folder, Path file) {
    return folder.relativize(file.toAbsolutePath()).toString();
  }

  private List<Map<String, Object>> violations(Path folder) {
    List<Map<String, Object>> violations = new ArrayList<>();
    for (Violation violation : report.violations()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("kind", violation.kind());
      json.put("stream", violation.stream());
      json.put("text", violation.text());
      json.put("times", violation.repetitions());
      json.put("atSeconds", violation.at() / 1e9);
      json.put(
          "operations",
          violation.evidence().stream()
              .filter(Op.class::isInstance)
              .map(one -> ((Op) one).number())
              .toList());
      if (violations.size() < drawings.size()) {
        json.put("drawing", from(folder, drawings.get(violations.size())));
      }
      violations.add(json);
    }
    return violations;
  }
}
