// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.GracefulEnd;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.StoppedNodes;
import io.holdfast.cli.keyspace.ExclusiveUse;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.repair.Planner.Plan;
import io.holdfast.cli.restore.EmptyTables;
import io.holdfast.cli.verify.Report;
import io.holdfast.cli.verify.VerifyOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Repairs a keyspace: verifies it, has the {@link Planner} choose the changes, asks the operator,
 * and runs the {@link Repair}. With {@code --stopped} or {@code --restored}, it refuses to work
 * while a node runs. If it is also to apply the changes, it holds the store lock during all these
 * steps.
 */
@Command(
    name = "repair",
    description =
        "Runs the same checks as verify, and repairs each finding that has only one"
            + " possible fix. Without --apply, it only prints what it would do.")
public final class RepairCommand extends KeyspaceCommand {
  @Mixin private VerifyOptions options = new VerifyOptions();

  @Option(names = "--apply", description = "Makes the changes.")
  private boolean apply;

  @Option(
      names = "--stopped",
      description =
          "Also makes the changes that are safe only while no Holdfast node is running."
              + " Stop all nodes first.")
  private boolean stopped;

  @Option(
      names = "--restored",
      description =
          "Like --stopped, for a keyspace that was restored from a backup taken while nodes"
              + " were running. Also makes the tables consistent with each other, and accepts the"
              + " loss of data that the backup lacks.")
  private boolean restored;

  @Option(
      names = "--give-up-events",
      paramLabel = "ID",
      description =
          "With --stopped: ends this stream before its last batch if that has lost data, and takes"
              + " the batch out of the feed. Later events get its versions. May be repeated.")
  private List<String> giveUpEvents = new ArrayList<>();

  @Option(
      names = "--give-up-snapshots",
      paramLabel = "ID",
      description =
          "With --stopped: deletes this actor's snapshots that are damaged or beyond its events,"
              + " even if their state is lost with them. May be repeated.")
  private List<String> giveUpSnapshots = new ArrayList<>();

  @Option(
      names = "--record",
      paramLabel = "FILE",
      description = "With --apply: adds a line of JSON to this file before and after each change.")
  private @Nullable Path record;

  @Option(
      names = "--force",
      description =
          "With --apply: makes the changes even if they delete intact events, or give up all events.")
  private boolean force;

  @Option(
      names = "--save-to",
      paramLabel = "FOLDER",
      description =
          "Where intact events are saved before they are deleted, in one file per stream (default: the working directory).")
  private Path saveTo = Path.of(".");

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected int run(KeyspaceReader keyspace) {
    Consent consent = new Consent(Set.copyOf(giveUpEvents), Set.copyOf(giveUpSnapshots));
    if (!needsStoppedNodes() && !consent.equals(Consent.NONE)) {
      throw new IllegalArgumentException(
          "--give-up-events and --give-up-snapshots are safe only while no node runs: stop all nodes, and add --stopped.");
    }
    if (!needsStoppedNodes()) {
      return verifyAndMend(keyspace, consent, /* beforeChanges= */ () -> {});
    }
    ExclusiveUse store = ExclusiveUse.of(keyspace);
    String otherRemedy = "; or leave out --stopped or --restored";
    if (!apply) {
      StoppedNodes.require(store, otherRemedy);
      return verifyAndMend(keyspace, consent, /* beforeChanges= */ () -> {});
    }
    try (StoppedNodes locked = StoppedNodes.lock(store, "repair", otherRemedy, this::tell)) {
      keyspace.holdLock(locked.generation()); // Lets the command's own node start.
      tell(
          "No node starts until this command has ended. If you interrupt it, run it again, or run `holdfast unlock`.");
      if (restored) {
        checkLoad(new Reads(keyspace));
      }
      // A failure between beginChanges and finish leaves the half-changed store locked.
      int exitCode = verifyAndMend(keyspace, consent, locked::beginChanges);
      if (!giveUpEvents.isEmpty()) {
        ExclusiveUse.acceptLoss(keyspace, consent.events());
      }
      if (restored) {
        EmptyTables.accept(new Reads(keyspace));
        locked.finishRestore();
      } else {
        locked.finish();
      }
      return exitCode;
    }
  }

  private void checkLoad(Reads reads) {
    EmptyTables empty =
        EmptyTables.of(reads, new PassRunner(reads, options.scan().threads(), this::tell));
    empty.describe(this::tell);
    safeguards(reads).requireTransactions();
    if (!force) {
      empty.requireOnly(List.of());
    }
  }

  private boolean needsStoppedNodes() {
    return stopped || restored;
  }

  private int verifyAndMend(KeyspaceReader keyspace, Consent consent, Runnable beforeChanges) {
    Reads reads = new Reads(keyspace, options.scan().maxRowsPerSecond());
    Report verified = options.verify(keyspace, this::tell);
    LostDecisions decisions =
        LostDecisions.find(
            reads, verified, restored, new PassRunner(reads, options.scan().threads(), this::tell));
    Safeguards safeguards = safeguards(reads);
    safeguards.requireNoneOpen(
        decisions,
        () -> {
          // A locked store stays locked, because a node's takeover would abort these transactions.
          if (apply) {
            beforeChanges.run();
            decisions.recordLoss();
          }
        });
    Report found = decisions.complete(verified);
    Plan plan = new Planner(reads, found, needsStoppedNodes(), restored, consent).plan();
    Report unmendable = found.with(plan.left());
    try (ChangeRecord changes = new ChangeRecord(keyspace.keyspace(), apply ? record : null)) {
      Repair repair = new Repair(reads, plan.mends(), changes);
      int places = plan.mends().size();
      if (!apply || places == 0) {
        return printReport(repair, unmendable);
      }
      confirm(safeguards, new RepairReport(repair.results(), unmendable));
      repair.results().forEach(safeguards::saveIntactEvents);
      beforeChanges.run();
      // After Ctrl-C, the changes that have begun get time to complete, and no others begin.
      return GracefulEnd.run(reads::stop, () -> applyAndPrint(repair, unmendable));
    }
  }

  private Safeguards safeguards(Reads reads) {
    return new Safeguards(reads, force, saveTo, this::tell);
  }

  private void confirm(Safeguards safeguards, RepairReport plan) {
    for (Result planned : plan.results()) {
      tell(planned.mend().findings().get(0) + ": " + planned.announcement());
    }
    safeguards.requireNoLoss(plan);
    if (Safeguards.givesUpUnasked(plan)) {
      tell(
          "This gives up missing events for good, and new events may get their versions. Read models can skip those unless you take all steps of"
              + " docs/operations/recovery.md, \"Returning to service\". If nodes have used this keyspace since the loss, try \"Damaged streams\" first.");
    }
    confirmation.require(
        "The keyspace is changed in %s, which deletes %s."
            .formatted(Plural.of(plan.results().size(), "place"), plan.planned()),
        this::tell);
  }

  /** Prints the result even if the repair has ended early. */
  private int applyAndPrint(Repair repair, Report unmendable) {
    try {
      repair.run(options.scan().threads(), this::tell);
    } catch (RuntimeException e) {
      printReport(repair, unmendable);
      throw e;
    }
    return printReport(repair, unmendable);
  }

  /** Returns the exit code. */
  private int printReport(Repair repair, Report unmendable) {
    RepairReport report = new RepairReport(repair.results(), unmendable);
    print(report.toJson(), report::print);
    return report.leavesDamage() ? ExitCode.NEGATIVE : ExitCode.FINE;
  }
}
