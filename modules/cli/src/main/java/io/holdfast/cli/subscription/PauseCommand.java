// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.internal.subscription.operations.ChangeResult;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;

/** Pauses a subscription. */
@Command(
    name = "pause",
    description = "Stops passing events to the subscription's handler, on all nodes.")
final class PauseCommand extends ChangeCommand {
  @Override
  String question() {
    return "Pausing '%s' stops its handler on all nodes until you resume it.".formatted(name());
  }

  @Override
  CompletionStage<ChangeResult> change(SubscriptionOperations operations) {
    return operations.pause(name());
  }

  @Override
  String change() {
    return "paused";
  }
}
