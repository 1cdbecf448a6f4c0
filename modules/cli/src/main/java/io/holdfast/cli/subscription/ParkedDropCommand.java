// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.node.Discards;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "drop",
    description =
        "Forgets parked events, which are then never handled. The events themselves stay in their"
            + " streams. Events that only wait behind a dropped one are then handled.")
final class ParkedDropCommand extends SubscriptionCommand {
  /** The result, for other programs. */
  record Dropped(String subscription, int dropped) {}

  @Option(
      names = "--stream",
      paramLabel = "ID",
      description = "Drops the parked events of one stream.")
  private @Nullable String stream;

  @Option(
      names = "--event",
      paramLabel = "VERSION",
      description = "With --stream: drops only the event with this version.")
  private @Nullable Long version;

  @Option(names = "--all", description = "Drops all parked events of the subscription.")
  private boolean all;

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  int run(LocalNode node) {
    if (all == (stream != null) || (all && version != null)) {
      throw new IllegalArgumentException(
          "Say what to drop: --all, or --stream ID, perhaps with --event VERSION.");
    }
    SubscriptionStore store = node.subscriptions();
    List<ParkedEvent> chosen =
        ParkedReport.read(store, name()).stream()
            .filter(event -> stream == null || stream.equals(event.streamId()))
            .filter(event -> version == null || version == event.version())
            .toList();
    if (chosen.isEmpty()) {
      return absent(
          "Subscription '%s' has no such parked event. See holdfast parked list."
              .formatted(name()));
    }
    ParkedEvent first = chosen.get(0);
    confirmation.require(
        String.format(
            Locale.ROOT,
            "Subscription '%s' will never handle the parked events that are dropped: %,d, among them event %d of '%s'.",
            name(),
            chosen.size(),
            first.version(),
            first.streamId()),
        this::tell);
    ParkedRows rows = Answers.get(ParkedRows.of(store, name()));
    // Backwards, because nodes replay the events that wait behind a dropped one.
    for (int i = chosen.size() - 1; i >= 0; i--) {
      Answers.get(new Discards(rows).discard(chosen.get(i)));
    }
    print(
        new Dropped(name(), chosen.size()),
        out -> out.printf(Locale.ROOT, "Parked events dropped: %,d%n", chosen.size()));
    return ExitCode.FINE;
  }
}
