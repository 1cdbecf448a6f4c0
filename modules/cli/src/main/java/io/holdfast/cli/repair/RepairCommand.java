// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.GracefulEnd;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.StoppedNodes;
import io.holdfast.cli.keyspace.ExclusiveUse;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.repair.Planner.Plan;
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

/** Mends a keyspace. */
@Command(
    name = "repair",
    description =
        "Looks for the same as verify, and mends each finding that can be mended in only one way."
            + " Without --apply, it only says what it would do.")
public final class RepairCommand extends KeyspaceCommand {
  @Mixin private VerifyOptions options = new VerifyOptions();

  @Option(names = "--apply", description = "Makes the changes.")
  private boolean apply;

  @Option(
      names = "--stopped",
      description =
          "Also makes the changes that are safe only while no node of Holdfast runs. Stop all nodes"
              + " before.")
  private boolean stopped;

  @Option(
      names = "--restored",
      description =
          "Like --stopped, for a keyspace that was restored from a backup which was made while"
              + " nodes ran. Also lets the tables fit each other, and gives up what the backup"
              + " lacks.")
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

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected int run(KeyspaceReader keyspace) {
    Consent consent = new Consent(Set.copyOf(giveUpEvents), Set.copyOf(giveUpSnapshots));
    if (!stopped && !restored && !consent.equals(Consent.NONE)) {
      throw new IllegalArgumentException(
          "--give-up-events and --give-up-snapshots are safe only while no node runs: stop all nodes, and add --stopped.");
    }
    if (!stopped && !restored) {
      return repair(keyspace, consent, () -> {});
    }
    ExclusiveUse store = ExclusiveUse.of(keyspace);
    String otherwise = "; or leave out --stopped or --restored";
    if (!apply) {
      StoppedNodes.require(store, otherwise);
      return repair(keyspace, consent, () -> {});
    }
    try (StoppedNodes locked = StoppedNodes.lock(store, "repair", otherwise, this::tell)) {
      keyspace.holdLock(locked.generation());
      tell(
          "No node starts until this command has ended. If you interrupt it, run it again, or run `holdfast unlock`.");
      int code = repair(keyspace, consent, locked::beginChanges);
      locked.finish();
      return code;
    }
  }

  private int repair(KeyspaceReader keyspace, Consent consent, Runnable beforeChanges) {
    Reads reads = new Reads(keyspace, options.scan().maxRowsPerSecond());
    Report found = options.verify(keyspace, this::tell);
    Plan plan = new Planner(reads, found, stopped || restored, restored, consent).plan();
    Report left = found.with(plan.left());
    try (ChangeRecord changes = new ChangeRecord(keyspace.keyspace(), apply ? record : null)) {
      Repair repair = new Repair(reads, plan.mends(), changes);
      int places = plan.mends().size();
      if (!apply || places == 0) {
        return print(new RepairReport(repair.results(), left));
      }
      confirm(repair, places);
      beforeChanges.run();
      return GracefulEnd.run(reads::stop, () -> run(repair, left));
    }
  }

  private void confirm(Repair repair, int places) {
    for (Result planned : repair.results()) {
      tell(planned.mend().findings().get(0) + ": " + planned.mend().change());
    }
    confirmation.require(
        "The keyspace is changed in %s.".formatted(Plural.of(places, "place")), this::tell);
  }

  /** Prints the result even if the repair has ended early. */
  private int run(Repair repair, Report left) {
    try {
      repair.run(options.scan().threads(), this::tell);
    } catch (RuntimeException e) {
      print(new RepairReport(repair.results(), left));
      throw e;
    }
    return print(new RepairReport(repair.results(), left));
  }

  private int print(RepairReport report) {
    print(report.toJson(), report::print);
    return report.leavesDamage() ? ExitCode.NEGATIVE : ExitCode.FINE;
  }
}
