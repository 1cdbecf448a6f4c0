// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.cli.verify.FindingKind.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects what was found, each fault once. Thread-safe. */
final class Findings {
  /** The most findings of each level that are kept: they take memory, and nobody reads more. */
  static final int MAX = 10_000;

  private record Place(FindingKind kind, String subject) {}

  @GuardedBy("this")
  private final Map<Place, List<Finding>> findings = new HashMap<>();

  @GuardedBy("this")
  private final Map<Level, Integer> counts = new EnumMap<>(Level.class);

  void addAll(Collection<Finding> more) {
    more.forEach(this::add);
  }

  /** Merges the finding with its neighbours: missing events 3–4 and 5–7 become one finding, 3–7. */
  synchronized void add(Finding finding) {
    Level level = finding.kind().level;
    if (count(level) >= MAX) {
      return;
    }
    List<Finding> same =
        findings.computeIfAbsent(
            new Place(finding.kind(), finding.subject()), place -> new ArrayList<>());
    int before = same.size();
    Finding merged = finding;
    for (Finding other : List.copyOf(same)) {
      if (merged.adjoins(other)) {
        merged = merged.with(other);
        same.remove(other);
      }
    }
    same.add(merged);
    counts.merge(level, same.size() - before, Integer::sum);
  }

  /** Whether events of a stream were changed. A changed header may hide where the stream ends. */
  synchronized boolean hasChangedEvents(String persistenceId) {
    return findings.containsKey(new Place(FindingKind.CHANGED_EVENTS, persistenceId));
  }

  @GuardedBy("this")
  private int count(Level level) {
    return counts.getOrDefault(level, 0);
  }

  /** Whether there is so much damage that the verification should end. */
  synchronized boolean areTooMany() {
    return count(Level.DAMAGE) >= MAX;
  }

  /** All findings, by kind, subject and number. */
  synchronized List<Finding> all() {
    return findings.values().stream()
        .flatMap(List::stream)
        .sorted(
            Comparator.comparing(Finding::kind)
                .thenComparing(Finding::subject)
                .thenComparingLong(Finding::first))
        .toList();
  }
}
