// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.internal.subscription.operations.ChangeResult;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;

/** Ends a subscription's wait for a build that was rolled back. */
@Command(
    name = "accept-rollback",
    description = "Stops keeping events for a newer build that was rolled back.")
final class AcceptRollbackCommand extends ChangeCommand {
  @Override
  String question() {
    return "Subscription '%s' will skip the events that only the newer build selects, also those that are parked for it."
        .formatted(name());
  }

  @Override
  CompletionStage<ChangeResult> change(SubscriptionOperations operations) {
    return operations.acceptRollback(name());
  }

  @Override
  String change() {
    return "rolled back";
  }
}
