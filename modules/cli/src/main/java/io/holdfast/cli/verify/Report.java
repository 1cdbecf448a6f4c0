// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Printable;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The result of a verification.
 *
 * @param endedEarly whether there were so many findings that the rest was not read
 * @param errorRate how likely it is that a difference between events and logs was not noticed
 * @param lost batches that a writer log has, and that have no rows: they are among the missing
 *     events
 */
public record Report(
    String keyspace,
    long streams,
    long events,
    Duration time,
    boolean endedEarly,
    double errorRate,
    List<Finding> findings,
    Set<LoggedBatch> lost) {
  /** If {@code lost} has this many batches, there may be more. */
  public static final int MOST_LOST = Knowledge.MAX_LOOKED_UP;

  /** An error rate that is worth telling. */
  private static final double HIGH_ERROR_RATE = 0.001;

  /** Whether something that was acknowledged is lost, changed, or cannot be read. */
  public boolean hasDamage() {
    return findings.stream().anyMatch(finding -> finding.kind().isDamage());
  }

  /** The same report with other findings. */
  public Report with(List<Finding> others) {
    return new Report(keyspace, streams, events, time, endedEarly, errorRate, others, lost);
  }

  /** Prints the findings, and how much was read. */
  public void print(PrintWriter out) {
    printFindings(out);
    out.printf(
        Locale.ROOT,
        "%s with %s %s read in %,d s: %s.%n",
        Plural.of(streams, "stream"),
        Plural.of(events, "event"),
        streams == 1 ? "was" : "were",
        time.toSeconds(),
        summary());
    if (errorRate > HIGH_ERROR_RATE) {
      out.printf(
          Locale.ROOT,
          "Of differences between events and writer logs, %.1f%% were perhaps not noticed: give"
              + " Java more memory, with -Xmx.%n",
          100 * errorRate);
    }
    out.flush();
  }

  /** Prints the findings, by kind. */
  public void printFindings(PrintWriter out) {
    Map<FindingKind, List<Finding>> kinds =
        findings.stream()
            .collect(Collectors.groupingBy(Finding::kind, TreeMap::new, Collectors.toList()));
    kinds.forEach((kind, found) -> {
      out.printf("%s (%s)%n", kind, kind.level);
      found.forEach(finding -> out.println("  " + Printable.of(finding.toString())));
      out.println("  Means: " + kind.meaning);
      out.println("  To do: " + kind.remedy(keyspace));
      out.println();
    });
  }

  private String summary() {
    long damage = findings.stream().filter(one -> one.kind().isDamage()).count();
    long leftovers = findings.size() - damage;
    String found =
        findings.isEmpty()
            ? "nothing found"
            : Plural.of(damage, "damaged place") + ", " + Plural.of(leftovers, "leftover");
    return endedEarly ? found + ", and the rest was not read" : found;
  }

  /** The report as one JSON object. */
  public ObjectNode toJson() {
    ObjectNode report = new ObjectMapper().createObjectNode();
    report.put("keyspace", keyspace);
    report.put("streams", streams);
    report.put("events", events);
    report.put("seconds", time.toSeconds());
    report.put("endedEarly", endedEarly);
    ArrayNode all = report.putArray("findings");
    for (Finding finding : findings) {
      all.add(
          finding
              .toJson()
              .put("meaning", finding.kind().meaning)
              .put("remedy", finding.kind().remedy(keyspace)));
    }
    return report;
  }
}
