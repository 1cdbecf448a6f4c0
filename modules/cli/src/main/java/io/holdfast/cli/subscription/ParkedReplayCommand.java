// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.operations.ParkedChoice;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "replay",
    description =
        "Lets a running node pass parked events to the handler again. Exits with 1 if some stay parked.")
final class ParkedReplayCommand extends ParkedChangeCommand {
  /** The result, for other programs. */
  record Replayed(String subscription, int handled, int gone, int failed, int stillParked) {}

  @Mixin private WaitOption wait = new WaitOption();

  @Override
  String effect() {
    return "will pass parked events to its handler again";
  }

  @Override
  int change(SubscriptionOperations operations, ParkedChoice choice, List<ParkedEvent> chosen) {
    ReplayedEvents result = Operations.get(wait.applyTo(operations).replay(name(), choice));
    ParkedChoice asked =
        ParkedChoice.of(
            chosen.stream()
                .map(event -> new ParkedChoice.Event(event.streamId(), event.version()))
                .toList());
    int left = Operations.get(operations.parked(name(), asked)).size();
    print(
        new Replayed(name(), result.handled(), result.gone(), result.failed(), left),
        out ->
            out.printf(
                Locale.ROOT,
                "Handled: %,d. Deleted from their streams: %,d. Still parked: %,d.%n",
                result.handled(),
                result.gone(),
                left));
    if (result.failed() > 0) {
      return absent(
          "Some events have failed again, as the node's log explains, or wait for an earlier event or a newer build. See holdfast parked list.");
    }
    return left == 0
        ? ExitCode.FINE
        : absent(
            "Some events lie after the subscription's offset. It handles them when it gets there.");
  }
}
