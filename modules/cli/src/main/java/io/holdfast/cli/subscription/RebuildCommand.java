// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.internal.subscription.operations.ChangeResult;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "rebuild",
    description =
        "Lets a running node empty a read model in SQL, and fill it again from the events.")
final class RebuildCommand extends ChangeCommand {
  @Option(
      names = "--from",
      paramLabel = "PLACE",
      converter = ResetCommand.PlaceConverter.class,
      description = "A place as for reset --to (default: where the read model first began).")
  private ResetCommand.@Nullable Place from;

  @Option(
      names = "--emptied",
      paramLabel = "TABLE",
      split = ",",
      description =
          "All tables of the read model, which you have emptied. Needed if it has no onRebuild. The rebuild is refused if one has rows.")
  private List<String> emptied = new ArrayList<>();

  @Override
  String question() {
    return "Rebuilding '%s' %s. Queries see incomplete tables until it has caught up."
        .formatted(
            name(),
            emptied.isEmpty()
                ? "empties its tables"
                : "applies its events again, also to any table that you have not named");
  }

  @Override
  CompletionStage<ChangeResult> change(SubscriptionOperations operations) {
    return operations.rebuild(
        name(), Optional.ofNullable(from).map(ResetCommand.Place::offset), emptied);
  }

  @Override
  String change() {
    return "rebuilding";
  }
}
