// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.redact;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.ScanOptions;
import io.holdfast.cli.common.StoppedNodes;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.keyspace.ExclusiveUse;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Searches the keyspace, makes the changes under the store's lock, and searches again. */
@Command(
    name = "redact",
    description =
        "Removes a secret that was stored by mistake from events, their copies, snapshots and"
            + " error texts. Events keep their ids and versions. Without --apply, it only says what"
            + " it would do. The exit code is 1 if the secret remains somewhere, or may be in an"
            + " encrypted payload.")
public final class RedactCommand extends KeyspaceCommand {
  @Mixin private RedactOptions options = new RedactOptions();

  @Option(names = "--apply", description = "Makes the changes. Stop all nodes before.")
  private boolean apply;

  @Option(
      names = "--skip-encrypted",
      description = "Allows the exit code 0 although encrypted payloads were not searched.")
  private boolean skipEncrypted;

  @Mixin private ScanOptions scan = new ScanOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected int run(KeyspaceReader keyspace) {
    Secret secret = options.secret();
    Replacement replacement = options.replacement(keyspace);
    Reads reads = new Reads(keyspace, scan.maxRowsPerSecond());
    PassRunner runner = new PassRunner(reads, scan.threads(), this::tell);
    Function<LocalNode, Plan> search =
        node -> new Search(node, reads, runner, secret, replacement).run();
    RedactionReport report;
    if (apply) {
      try (StoppedNodes locked =
          StoppedNodes.lock(
              ExclusiveUse.of(keyspace), "redact", "; or leave out --apply", this::tell)) {
        keyspace.holdLock(locked.generation());
        tell("No node starts until this command has ended. If you interrupt it, run it again.");
        report = apply(reads, search, secret, locked);
        locked.finish();
      }
    } else {
      try (LocalNode node = LocalNode.startReadOnly(keyspace)) {
        Plan plan = search.apply(node);
        report =
            RedactionReport.of(
                /* applied= */ false, plan.changes(), plan.remedies(), plan.encrypted(), secret);
      }
    }
    if (!secret.isGiven()) {
      tell(
          "Other events, such as those of processes, were not searched. For that, add --secret-file.");
    }
    print(report, report::print);
    boolean isGone = report.remaining().isEmpty() && (apply || report.changes().isEmpty());
    boolean isCertain = skipEncrypted || report.encryptedPayloads() == 0;
    return isGone && isCertain ? ExitCode.FINE : ExitCode.NEGATIVE;
  }

  private RedactionReport apply(
      Reads reads, Function<LocalNode, Plan> search, Secret secret, StoppedNodes locked) {
    try (WritingNode node = WritingNode.startForRepair(reads)) {
      Plan plan = search.apply(node.node());
      List<Plan.Change> changes = plan.changes();
      if (changes.isEmpty()) {
        return RedactionReport.of(
            /* applied= */ true, changes, plan.remedies(), plan.encrypted(), secret);
      }
      changes.forEach(change -> tell(secret.removeFrom(change.place()) + ": " + change.action()));
      confirmation.require(
          "%s cannot be undone.".formatted(Plural.of(changes.size(), "change")), this::tell);
      locked.beginChanges();
      Map<String, String> remedies = make(node, changes);
      Plan after = search.apply(node.node());
      after
          .changes()
          .forEach(left ->
              remedies.putIfAbsent(
                  left.place(), "the change had no effect; run `holdfast verify`"));
      var made = changes.stream().filter(change -> !remedies.containsKey(change.place())).toList();
      remedies.putAll(after.remedies());
      return RedactionReport.of(/* applied= */ true, made, remedies, after.encrypted(), secret);
    }
  }

  /** Returns the places that damage has kept from changing. Any other failure ends the run. */
  private Map<String, String> make(WritingNode node, List<Plan.Change> changes) {
    Map<String, String> damaged = new TreeMap<>();
    for (int i = 0; i < changes.size(); i++) {
      tell("Change %s of %s".formatted(i + 1, changes.size()));
      try {
        changes.get(i).make().accept(node);
      } catch (StorageException e) {
        damaged.put(
            changes.get(i).place(),
            String.valueOf(DamageException.in(e).orElseThrow(() -> e).getMessage()));
      }
      node.maintain();
    }
    return damaged;
  }
}
