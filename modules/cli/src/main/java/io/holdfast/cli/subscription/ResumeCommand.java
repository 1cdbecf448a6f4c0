// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.internal.subscription.operations.ChangeResult;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;

/** Resumes a paused subscription. */
@Command(name = "resume", description = "Lets a paused subscription go on where it was.")
final class ResumeCommand extends ChangeCommand {
  @Override
  String question() {
    return "Resuming '%s' passes events to its handler again.".formatted(name());
  }

  @Override
  CompletionStage<ChangeResult> change(SubscriptionOperations operations) {
    return operations.resume(name());
  }

  @Override
  String change() {
    return "resumed";
  }
}
