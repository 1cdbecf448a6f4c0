// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.operations.ParkedChoice;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command about some or all parked events of a subscription. */
abstract class ParkedChangeCommand extends SubscriptionCommand {
  @Option(names = "--stream", paramLabel = "ID", description = "The parked events of one stream.")
  private @Nullable String stream;

  @Option(
      names = "--event",
      paramLabel = "VERSION",
      description = "With --stream: only the event with this version.")
  private @Nullable Long version;

  @Option(names = "--all", description = "All parked events of the subscription.")
  private boolean all;

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  final int run(LocalNode node) {
    if (all == (stream != null) || (all && version != null)) {
      throw new IllegalArgumentException(
          "Say which events: --all, or --stream ID, perhaps with --event VERSION.");
    }
    ParkedChoice choice =
        stream == null
            ? ParkedChoice.ALL
            : ParkedChoice.of(List.of(new ParkedChoice.Event(stream, version)));
    SubscriptionOperations operations = node.operations();
    List<ParkedEvent> chosen = Operations.get(operations.parked(name(), choice));
    if (chosen.isEmpty()) {
      return absent(
          "Subscription '%s' has no such parked event. See holdfast parked list."
              .formatted(name()));
    }
    ParkedEvent first = chosen.get(0);
    confirmation.require(
        String.format(
            Locale.ROOT,
            "Subscription '%s' %s: %,d, among them event %d of '%s'.",
            name(),
            effect(),
            chosen.size(),
            first.version(),
            first.streamId()),
        this::tell);
    return change(operations, choice, chosen);
  }

  /** Says what the subscription will do with the events. */
  abstract String effect();

  /** Returns the exit code. */
  abstract int change(
      SubscriptionOperations operations, ParkedChoice choice, List<ParkedEvent> chosen);
}
