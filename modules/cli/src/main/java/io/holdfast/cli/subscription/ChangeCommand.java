// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Printable;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Mixin;

/**
 * Changes what the instances of a subscription are to do. The change is one conditional statement,
 * so an interrupted command has made it or not. The instances notice it by themselves.
 */
abstract class ChangeCommand extends SubscriptionCommand {
  /** The result, for other programs. */
  record Changed(String subscription, String change) {}

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  final int run(LocalNode node) {
    confirmation.require(question(), this::tell);
    Answers.get(change(node.subscriptions()));
    print(
        new Changed(name(), change()),
        out ->
            out.printf(
                "Subscription '%s' is %s. Its instances follow within seconds: see holdfast subscriptions list.%n",
                Printable.of(name()), change()));
    return ExitCode.FINE;
  }

  /** The change and its effect, as a sentence. */
  abstract String question();

  /** Makes the change. */
  abstract CompletionStage<Void> change(SubscriptionStore subscriptions);

  /** The change in the command's output, as a participle such as "paused". */
  abstract String change();
}
