// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.page;

import static java.util.Objects.requireNonNull;

import io.holdfast.chaos.page.RunResult.Affected;
import io.holdfast.chaos.page.RunResult.FaultTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The waits of the streams of broken applications, as text. */
public final class Waits {
  /** A shorter fault ends the wait itself, and so would make fail-over look faster than it is. */
  private static final double LONG_SECONDS = 10;

  private final List<FaultTime> faults;

  /** Ignores the faults without a measured wait. */
  public Waits(List<FaultTime> faults) {
    this.faults = faults.stream().filter(fault -> fault.affected() != null).toList();
  }

  public boolean isEmpty() {
    return faults.isEmpty();
  }

  /** A line for each fault. */
  public List<String> lines() {
    return faults.stream().map(Waits::line).toList();
  }

  private static String line(FaultTime fault) {
    Affected wait = requireNonNull(fault.affected());
    return String.format(
        Locale.ROOT,
        "%4.0f s  %s %s%s%s%s: appends %s, reads %s%s%s%s; later at most %s%s",
        fault.fromSeconds(),
        fault.kind(),
        fault.where(),
        wait.oldest() ? " (oldest)" : "",
        fault.detail().isEmpty() ? "" : " " + fault.detail(),
        isForGood(fault)
            ? ""
            : " for %s%s"
                .formatted(
                    seconds(Math.round(1_000 * (fault.toSeconds() - fault.fromSeconds()))),
                    counts(fault) ? "" : " (too short to count)"),
        seconds(wait.appendMillis()),
        seconds(wait.readMillis()),
        wait.answered() ? "" : " OR MORE, a client gave up",
        wait.subscriptionMillis() == null
            ? ""
            : ", subscription " + seconds(wait.subscriptionMillis()),
        during(wait.overlaps()),
        seconds(wait.laterMillis()),
        during(wait.laterOverlaps()));
  }

  private static String during(List<String> overlaps) {
    return overlaps.isEmpty() ? "" : " [overlaps %s]".formatted(String.join(", ", overlaps));
  }

  private static boolean isForGood(FaultTime fault) {
    return fault.kind().equals("kill") || fault.kind().equals("restart");
  }

  private static boolean counts(FaultTime fault) {
    return isForGood(fault) || fault.toSeconds() - fault.fromSeconds() >= LONG_SECONDS;
  }

  /** A Markdown table with two rows for each kind: faults alone, and those that overlap others. */
  public String table() {
    Map<String, List<Affected>> rows = new TreeMap<>();
    for (FaultTime fault : faults) {
      Affected wait = requireNonNull(fault.affected());
      if (counts(fault)) {
        rows.computeIfAbsent(
                "%s | %s".formatted(kind(fault), wait.overlaps().isEmpty() ? "no" : "yes"),
                same -> new ArrayList<>())
            .add(wait);
      }
    }
    StringBuilder table =
        new StringBuilder(
            """
            | fault | other faults meanwhile | times | of the oldest | median wait | longest wait | longest later wait | longest wait for the subscription |
            |---|---|---:|---:|---:|---:|---:|---:|
            """);
    rows.forEach((name, waits) -> table.append(row(name, waits)));
    return table.toString();
  }

  private static String kind(FaultTime fault) {
    if (!fault.kind().equals("isolate") || fault.detail().endsWith("the other applications")) {
      return "`%s`".formatted(fault.kind());
    }
    return fault.detail().contains("app-")
        ? "`isolate` from one application"
        : "`isolate` from replicas";
  }

  private static String row(String name, List<Affected> waits) {
    List<Long> sorted = waits.stream().map(Affected::millis).sorted().toList();
    return "| %s | %s | %s | %s | %s%s | %s | %s |\n"
        .formatted(
            name,
            waits.size(),
            waits.stream().filter(Affected::oldest).count(),
            seconds((sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2),
            waits.stream().allMatch(Affected::answered) ? "" : "over ",
            seconds(sorted.get(sorted.size() - 1)),
            seconds(waits.stream().mapToLong(Affected::laterMillis).max().orElseThrow()),
            waits.stream()
                .map(Affected::subscriptionMillis)
                .filter(Objects::nonNull)
                .max(Long::compare)
                .map(Waits::seconds)
                .orElse("-"));
  }

  private static String seconds(long millis) {
    return String.format(Locale.ROOT, "%.1f s", millis / 1_000.0);
  }
}
