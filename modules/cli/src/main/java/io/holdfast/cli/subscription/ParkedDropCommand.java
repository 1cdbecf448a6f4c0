// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.operations.ParkedChoice;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "drop",
    description =
        "Forgets parked events, which are then never handled. The events themselves stay in their"
            + " streams. Events that only wait behind a dropped one are then handled. A dropped command of a process manager"
            + " counts as refused, unless you pass --never-mind. The manager's onRefused then compensates"
            + " for it; without one, the commands behind it are dropped, too.")
final class ParkedDropCommand extends ParkedChangeCommand {
  /** The result, for other programs. */
  record Dropped(String subscription, int dropped) {}

  @Option(
      names = "--never-mind",
      description =
          "Does not run onRefused for a dropped command of a process manager, and sends the commands"
              + " behind it. Use it if you have compensated by hand. Nodes of release 37a8bd50 ignore it.")
  private boolean neverMind;

  @Override
  String effect() {
    String effect = "will never handle the parked events that are dropped";
    if (!name().endsWith(".process")) {
      return effect;
    }
    return neverMind
        ? "will not run onRefused for a dropped command, will send the commands behind it, and "
            + effect
        : "will run onRefused for each dropped command, or else drop the commands behind it (--never-mind prevents both), and "
            + effect;
  }

  @Override
  int change(SubscriptionOperations operations, ParkedChoice choice, List<ParkedEvent> chosen) {
    Operations.get(
        operations.discard(
            name(), chosen, neverMind ? DiscardMeaning.NEVER_MIND : DiscardMeaning.REFUSED));
    print(
        new Dropped(name(), chosen.size()),
        out -> out.printf(Locale.ROOT, "Parked events dropped: %,d%n", chosen.size()));
    return ExitCode.FINE;
  }
}
