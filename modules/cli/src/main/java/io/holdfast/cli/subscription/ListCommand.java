// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.subscription.operations.InstanceReport;
import io.holdfast.internal.subscription.operations.Overview;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
    name = "list",
    description =
        "Shows what the instances of all subscriptions are doing, and how many events follow their"
            + " offsets.")
final class ListCommand extends KeyspaceCommand {
  private static final String PAUSED = "PAUSED";

  @Override
  protected int run(KeyspaceReader keyspace) {

    List<InstanceReport> instances = new ArrayList<>();
    if (!new Reads(keyspace).get(KeyspaceReader::readSubscriptions).isEmpty()) {
      try (LocalNode node = LocalNode.startToRead(keyspace)) {
        for (Overview subscription : Operations.get(node.operations().list())) {
          subscription
              .retired()
              .ifPresent(why -> tell("Subscription '%s': %s.".formatted(subscription.name(), why)));
          instances.addAll(subscription.instances());
        }
      }
    }
    print(instances, out -> printAsText(instances, out)); // or as JSON, if that is asked for
    return ExitCode.FINE;
  }

  private static void printAsText(List<InstanceReport> instances, PrintWriter out) {
    Table table =
        Table.of(
            "SUBSCRIPTION",
            "INSTANCE",
            "STATE",
            "REPORTED",
            "PARKED",
            "EVENTS AFTER OFFSET",
            "OFFSET");
    for (InstanceReport instance : instances) {
      table.row(
          instance.subscription(),
          instance.instance(),
          state(instance),
          age(instance.reportedAt()),
          instance.parkedEvents(),
          instance.idle() ? "none for it" : instance.after(),
          instance.offset());
    }
    table.print(out);
    if (instances.stream().anyMatch(ListCommand::showsCount)) {
      out.printf("%nCounts include events that a subscription's filter does not select.%n");
    }
    for (InstanceReport instance : instances) {
      if (instance.error() != null) {
        out.printf(
            "%nInstance %s of '%s': %s%n",
            instance.instance(),
            Printable.of(instance.subscription()),
            Printable.of(instance.error()));
      }
    }
  }

  private static boolean showsCount(InstanceReport instance) {
    InstanceReport.Following after = instance.after();
    return !instance.idle() && after != null && after.events() > 0;
  }

  /** The reported state, and what the instance has not noticed yet. */
  private static @Nullable String state(InstanceReport instance) {
    String state = instance.state();
    if (state == null) {
      return null;
    }
    String reported = state.toLowerCase(Locale.ROOT).replace('_', ' ');
    boolean hasNoticed = instance.paused() == state.equals(PAUSED);
    if (hasNoticed) {
      return reported;
    }
    return reported + (instance.paused() ? ", to be paused" : ", to be resumed");
  }

  private static @Nullable String age(@Nullable Instant time) {
    return time == null
        ? null
        : String.format(
            Locale.ROOT,
            "%,d s ago",
            Math.max(0, Duration.between(time, Instant.now()).toSeconds()));
  }
}
