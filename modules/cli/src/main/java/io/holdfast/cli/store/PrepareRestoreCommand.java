// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.HoldfastCommand;
import io.holdfast.cli.common.StoppedNodes;
import io.holdfast.cli.keyspace.AllReplicas;
import io.holdfast.cli.keyspace.RestorePreparation;
import io.holdfast.internal.lock.Holder;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Empties a keyspace, so that a backup can be loaded into it. */
@Command(
    name = Holder.PREPARE,
    description =
        "Deletes all data except the subjects' encryption keys, so that a backup can be"
            + " loaded: replaces the tables with empty ones with the same options and new ids."
            + " Stop all nodes first. None starts until return-to-service has run.")
public final class PrepareRestoreCommand extends HoldfastCommand {
  record Prepared(String keyspace, List<String> emptiedTables) {}

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  public Integer call() {
    try (AllReplicas replicas = AllReplicas.connect(connection().config(), connection().store())) {
      RestorePreparation preparation = new RestorePreparation(replicas);
      String effect =
          ("All events, snapshots, states, subscriptions and settings of keyspace '%s' are deleted."
                  + " Take a backup first if you may still need them. All nodes of Holdfast must have ended.")
              .formatted(replicas.keyspace());
      StoppedNodes.confirmAndRun(
          replicas,
          Holder.PREPARE,
          () -> confirmation.require(effect, this::tell),
          locked -> {
            preparation.run(this::tell);
            locked.awaitStep(Holder.RETURNING);
          },
          this::tell);
      print(
          new Prepared(replicas.keyspace(), RestorePreparation.tables()),
          out ->
              out.printf(
                  "Keyspace '%s' is empty, but for subject_keys. Load the backup next.%n",
                  replicas.keyspace()));
      return ExitCode.FINE;
    }
  }
}
