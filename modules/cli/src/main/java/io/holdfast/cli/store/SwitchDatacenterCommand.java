// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.HoldfastCommand;
import io.holdfast.cli.common.StoppedNodes;
import io.holdfast.cli.keyspace.AllReplicas;
import io.holdfast.cli.keyspace.DatacenterSwitch;
import io.holdfast.internal.lock.Holder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Changes the data centre in which nodes may run. */
@Command(
    name = "switch-datacenter",
    description =
        "Moves the store's quorum to the local data centre, which is taken from the"
            + " configuration or else from the contact points. Stop all nodes and repair the"
            + " keyspace first.")
public final class SwitchDatacenterCommand extends HoldfastCommand {
  record Switched(String keyspace, String from, String to) {}

  @Option(
      names = "--lost",
      description = "Abandons the current data centre, and all events that are stored only there.")
  private boolean lost;

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  public Integer call() {
    try (AllReplicas replicas = AllReplicas.connect(connection().config(), connection().store())) {
      DatacenterSwitch change = new DatacenterSwitch(replicas, lost, connection().datacenter());
      // The operator may expect --contact-points to choose the data centre, but the file's wins.
      if (connection().namesContactPoints() && connection().datacenter().isEmpty()) {
        change.checkContactPoints();
      }
      String effect =
          ("Keyspace '%s' is switched from '%s' to '%s'. %s`nodetool repair -full` must have run on"
                  + " every Cassandra node since the last node of Holdfast ended.")
              .formatted(
                  replicas.keyspace(),
                  change.from(),
                  change.to(),
                  lost ? "Events that only the former has are lost. " : "");
      StoppedNodes.confirmAndRun(
          replicas,
          "switch-datacenter",
          () -> confirmation.require(effect, this::tell),
          locked -> {
            change.run();
            if (lost && !change.from().equals(change.to())) {
              // New events would reuse the lost ones' versions, and readers would skip them.
              locked.awaitStep(Holder.RETURNING);
            }
          },
          this::tell);
      print(
          new Switched(replicas.keyspace(), change.from(), change.to()),
          out ->
              out.printf(
                  "Keyspace '%s' is %sused in '%s'.%s%n",
                  replicas.keyspace(),
                  change.from().equals(change.to()) ? "already " : "",
                  change.to(),
                  lost ? " Run `holdfast return-to-service` before a node starts." : ""));
      return ExitCode.FINE;
    }
  }
}
