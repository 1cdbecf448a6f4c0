// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.internal.subscription.operations.ChangeResult;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;

/** Frees a subscription from calls of its handler that hang. */
@Command(
    name = "interrupt",
    description = "Gives up the calls of the subscription's handler that hang, on all nodes.")
final class InterruptCommand extends ChangeCommand {
  @Override
  String question() {
    return "Interrupting '%s' lets the calls of its handler that hang fail. Their events are tried again."
        .formatted(name());
  }

  @Override
  CompletionStage<ChangeResult> change(SubscriptionOperations operations) {
    return operations.interrupt(name());
  }

  @Override
  String change() {
    return "interrupted";
  }
}
