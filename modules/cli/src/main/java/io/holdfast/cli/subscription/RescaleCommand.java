// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.internal.subscription.operations.ChangeResult;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Changes the number of a subscription's instances. */
@Command(
    name = "rescale",
    description = "Changes the number of instances that share the work of a subscription.")
final class RescaleCommand extends ChangeCommand {
  @Option(
      names = "--instances",
      required = true,
      paramLabel = "NUMBER",
      description = "A divisor of 1,024; about two for each node.")
  private int instances;

  @Override
  String question() {

    return "Rescaling '%s' stops its instances, and lets %s continue where they were."
        .formatted(name(), instances);
  }

  @Override
  CompletionStage<ChangeResult> change(SubscriptionOperations operations) {
    return operations.rescale(name(), instances);
  }

  @Override
  String change() {
    return "rescaled";
  }
}
