// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Printable;
import io.holdfast.internal.subscription.operations.ChangeResult;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Mixin;

/** Changes a subscription, and waits until its instances have followed. */
abstract class ChangeCommand extends SubscriptionCommand {
  /**
   * The result, for other programs. If the effect was not {@code seen}, the change is only stored.
   */
  record Changed(String subscription, String change, boolean seen) {}

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private WaitOption wait = new WaitOption();

  @Override
  final int run(LocalNode node) {
    SubscriptionOperations operations = wait.applyTo(node.operations());
    confirmation.require(question(), this::tell);
    ChangeResult outcome = Operations.get(change(operations));
    print(
        new Changed(name(), change(), outcome.isSeen()),
        out -> out.println(Printable.of(outcome.text())));
    return ExitCode.FINE;
  }

  /** The change and its effect, as a sentence. */
  abstract String question();

  /** Makes the change. */
  abstract CompletionStage<ChangeResult> change(SubscriptionOperations operations);

  /** The change in the command's output, as a participle such as "paused". */
  abstract String change();
}
