// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.ScanOptions;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.repair.Planner.Plan;
import io.holdfast.cli.verify.Finding;
import io.holdfast.cli.verify.LoggedBatch;
import io.holdfast.cli.verify.Report;
import io.holdfast.cli.verify.VerifyOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The rounds of {@code repair --restored --apply}, for a command that has locked the store and
 * asked the operator itself. It has the same {@link Safeguards}. Methods block.
 */
public final class RestoredRepair {
  private final Reads reads;
  private final ScanOptions scan;
  private final Safeguards safeguards;
  private final Runnable keepLock;
  private final Consumer<String> tell;

  /** A plan, and the verification that it comes from. */
  private record Round(Report found, Plan plan) {}

  /**
   * @param force whether intact events may be deleted, after they were saved in {@code saveTo}
   * @param keepLock runs before a refusal after which no node may start
   */
  public RestoredRepair(
      Reads reads,
      ScanOptions scan,
      boolean force,
      Path saveTo,
      Runnable keepLock,
      Consumer<String> tell) {
    this.reads = reads;
    this.scan = scan;
    this.safeguards = new Safeguards(reads, force, saveTo, tell);
    this.keepLock = keepLock;
    this.tell = tell;
  }

  /** Makes the feed skip these entries. */
  public static void voidEntries(WritingNode node, Set<LoggedBatch> entries) {
    var _ = new VoidBatches(List.of(), entries).apply(node);
  }

  /** Shows the changes of the next round, and returns their summary. Throws if it is refused. */
  public String describe() {
    Round round = plan();
    try (ChangeRecord none = noRecord()) {
      RepairReport report = reportOf(round, new Repair(reads, round.plan().mends(), none));
      for (Result planned : report.results()) {
        planned.mend().findings().forEach(finding -> tell.accept(finding.kind() + ": " + finding));
        tell.accept("  " + planned.announcement());
      }
      safeguards.requireNoLoss(report);
      return "repair %s, which deletes %s"
          .formatted(Plural.of(report.results().size(), "place"), report.planned());
    }
  }

  public void runOnce() {
    apply(plan());
  }

  /** Repairs until a verification finds nothing that a further round would change. */
  public Report runUntilDone() {
    List<Finding> before = List.of();
    while (true) {
      Round round = plan();
      List<Finding> mended =
          round.plan().mends().stream().flatMap(mend -> mend.findings().stream()).toList();
      if (mended.isEmpty()) {
        return round.found().with(round.plan().left());
      } else if (mended.equals(before)) {
        return round.found();
      }
      apply(round);
      before = mended;
    }
  }

  private Round plan() {
    tell.accept("Verifying");
    safeguards.requireTransactions();
    Report verified = VerifyOptions.verifyStopped(reads.keyspace(), scan, tell);
    LostDecisions decisions =
        LostDecisions.find(
            reads, verified, /* restored= */ true, new PassRunner(reads, scan.threads(), tell));
    safeguards.requireNoneOpen(
        decisions,
        () -> {
          keepLock.run(); // A takeover would abort these transactions.
          decisions.recordLoss();
        });
    Report found = decisions.complete(verified);
    return new Round(
        found,
        new Planner(reads, found, /* stopped= */ true, /* restored= */ true, Consent.NONE).plan());
  }

  private void apply(Round round) {
    if (round.plan().mends().isEmpty()) {
      return;
    }
    try (ChangeRecord none = noRecord()) {
      Repair repair = new Repair(reads, round.plan().mends(), none);
      safeguards.requireNoLoss(reportOf(round, repair));
      repair.results().forEach(safeguards::saveIntactEvents);
      tell.accept("Repairing " + Plural.of(repair.results().size(), "place"));
      repair.run(scan.threads(), tell);
      repair.results().stream()
          .filter(result -> result.state() == Result.State.FAILED)
          .forEach(result -> tell.accept(result.mend().subject() + ": " + result));
    }
  }

  private ChangeRecord noRecord() {
    return new ChangeRecord(reads.keyspace().keyspace(), null);
  }

  private static RepairReport reportOf(Round round, Repair repair) {
    return new RepairReport(repair.results(), round.found().with(round.plan().left()));
  }
}
