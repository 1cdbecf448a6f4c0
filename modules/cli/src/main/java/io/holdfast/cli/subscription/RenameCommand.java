// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.internal.subscription.names.SubscriptionNames;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Renames a subscription. */
@Command(
    name = "rename",
    description =
        "Stops a subscription on all nodes, and moves its offsets and parked events to another name.")
final class RenameCommand extends NameCommand {
  @Option(names = "--to", required = true, paramLabel = "NAME", description = "The new name.")
  private String to = "";

  @Override
  String question() {
    return "Subscription '%s' will handle no events until a node starts it as '%s'."
        .formatted(name(), to);
  }

  @Override
  CompletionStage<Void> change(SubscriptionNames names) {
    DurableSubscription.named(to); // It checks the name.
    return names.rename(name(), to);
  }

  @Override
  String change() {
    return "renamed";
  }
}
