// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.HoldfastCommand;
import io.holdfast.cli.keyspace.ExclusiveUse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Withdraws the lock that an interrupted command has left. */
@Command(
    name = "unlock",
    description =
        "Lets nodes start again after switch-datacenter, prepare-restore, repair or schema migrate"
            + " was interrupted, or without a return to service after a restore. Undoes no changes.")
public final class UnlockCommand extends HoldfastCommand {
  /** The result. */
  record Unlocked(boolean wasLocked) {}

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  public Integer call() {
    confirmation.require(
        "Nodes can start again. The command that locked the store must have ended, and its changes stay."
            + " To end a restore, run `holdfast return-to-service` instead.",
        this::tell);
    boolean wasLocked = ExclusiveUse.withdraw(connection().config(), connection().store());
    print(
        new Unlocked(wasLocked),
        out -> out.println(wasLocked ? "The store is unlocked." : "The store was not locked."));
    return ExitCode.FINE;
  }
}
