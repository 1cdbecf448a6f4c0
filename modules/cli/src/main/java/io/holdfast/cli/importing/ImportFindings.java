// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.importing.ImportFinding.Kind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the findings about one id. Not thread-safe. */
final class ImportFindings {
  /** The most findings that are kept in memory, of one id and of a run. */
  static final int MAX = 10_000;

  private final String id;
  private final List<ImportFinding> all = new ArrayList<>();
  private boolean hasProblem;

  ImportFindings(String id) {
    this.id = id;
  }

  void problem(Kind kind, String detail) {
    add(kind, true, null, detail);
  }

  void add(Kind kind, boolean problem, @Nullable Long sequenceNr, String detail) {
    if (all.size() < MAX || (problem && !hasProblem)) {
      all.add(new ImportFinding(id, kind, problem, sequenceNr, detail));
    }
    hasProblem |= problem;
  }

  boolean hasProblem() {
    return hasProblem;
  }

  boolean has(Kind kind) {
    return all.stream().anyMatch(finding -> finding.kind() == kind);
  }

  List<ImportFinding> all() {
    return List.copyOf(all);
  }
}
