// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.operations.ParkedChoice;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;

@Command(
    name = "drop",
    description =
        "Forgets parked events, which are then never handled. The events themselves stay in their"
            + " streams. Events that only wait behind a dropped one are then handled.")
final class ParkedDropCommand extends ParkedChangeCommand {
  /** The result, for other programs. */
  record Dropped(String subscription, int dropped) {}

  @Override
  String effect() {
    return "will never handle the parked events that are dropped";
  }

  @Override
  int change(SubscriptionOperations operations, ParkedChoice choice, List<ParkedEvent> chosen) {
    Operations.get(operations.discard(name(), chosen));
    print(
        new Dropped(name(), chosen.size()),
        out -> out.printf(Locale.ROOT, "Parked events dropped: %,d%n", chosen.size()));
    return ExitCode.FINE;
  }
}
