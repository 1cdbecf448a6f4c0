// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.EventLines;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Table;
import io.holdfast.feed.ParkedEvent;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "show", description = "Shows a parked event, with its whole error and its content.")
final class ParkedShowCommand extends SubscriptionCommand {
  /**
   * @param event as a CloudEvent; null if it is deleted
   */
  record ParkedContent(ParkedReport parked, @Nullable JsonNode event) {}

  @Parameters(index = "1", paramLabel = "STREAM", description = "The stream of the event.")
  private String stream = "";

  @Parameters(index = "2", paramLabel = "VERSION", description = "The version of the event.")
  private long version;

  @Override
  boolean onlyReads() {
    return true;
  }

  @Override
  int run(LocalNode node) {
    Optional<ParkedEvent> found =
        ParkedReport.read(node, name()).stream()
            .filter(event -> event.streamId().equals(stream) && event.version() == version)
            .findFirst();
    if (found.isEmpty()) {
      return absent(
          "Subscription '%s' has not parked event %s of stream '%s'. See holdfast parked list."
              .formatted(name(), version, stream));
    }
    ParkedReport parked = ParkedReport.of(name(), found.get());
    JsonNode event =
        Answers.get(node.events().find(stream, version))
            .map(row -> new EventLines().write(row))
            .orElse(null);
    Table table =
        new Table()
            .row("Stream", stream)
            .row("Version", version)
            .row("Parked", parked.parkedAt())
            .row("Instance", parked.instance())
            .row("Attempts", parked.attempts())
            .row("Error", parked.error())
            .row("Event", event == null ? "deleted" : event);
    print(new ParkedContent(parked, event), table::print);
    return ExitCode.FINE;
  }
}
