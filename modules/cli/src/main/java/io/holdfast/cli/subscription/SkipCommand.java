// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Printable;
import io.holdfast.internal.subscription.operations.Skipped;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "skip",
    description =
        "Parks the event at which an instance keeps failing, so that other streams go on.")
final class SkipCommand extends SubscriptionCommand {
  @Option(
      names = "--instance",
      paramLabel = "NUMBER",
      description = "The instance, if several are retrying.")
  private @Nullable Integer instance;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private WaitOption wait = new WaitOption();

  @Override
  int run(LocalNode node) {
    SubscriptionOperations operations = wait.applyTo(node.operations());
    confirmation.require(
        "Subscription '%s' will park the event that holds it up, until you replay or drop it."
            .formatted(name()),
        this::tell);
    Skipped skipped =
        Operations.get(
            operations.skip(
                name(), instance == null ? OptionalInt.empty() : OptionalInt.of(instance)));
    print(
        skipped,
        out ->
            out.printf(
                "Event %s of stream '%s' is parked, and instance %s goes on.%n",
                skipped.version(), Printable.of(skipped.stream()), skipped.instance()));
    return ExitCode.FINE;
  }
}
