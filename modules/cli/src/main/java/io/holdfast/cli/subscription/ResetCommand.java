// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.operations.ChangeResult;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "reset",
    description = "Lets all instances of a subscription begin at another place of the feed.")
final class ResetCommand extends ChangeCommand {
  /** A place of the feed, as somebody has named it. */
  record Place(String name, FeedOffset offset) {}

  static final class PlaceConverter implements ITypeConverter<Place> {
    @Override
    public Place convert(String text) {
      return new Place(text, offset(text));
    }

    private static FeedOffset offset(String text) {
      if (text.equals("beginning")) {
        return FeedOffset.beginning();
      }
      try {
        return FeedOffset.since(Instant.parse(text));
      } catch (DateTimeParseException notTime) {
        try {
          return FeedOffset.parse(text);
        } catch (IllegalArgumentException notOffset) {
          throw new TypeConversionException(
              "'%s' is neither beginning, now, streams-first, a time like 2026-01-31T12:00:00Z nor an offset"
                  .formatted(text));
        }
      }
    }
  }

  @Option(
      names = "--to",
      required = true,
      paramLabel = "PLACE",
      converter = PlaceConverter.class,
      description =
          "beginning, now, streams-first (all stored events, also those that no log has), a time like"
              + " 2026-01-31T12:00:00Z, or an offset that a program or `subscriptions list --json` has"
              + " shown.")
  private Place to = new Place("now", FeedOffset.now());

  @Option(
      names = "--force",
      description =
          "Also if the reset may skip events of a process manager, with their commands and deadlines.")
  private boolean isForced;

  @Override
  String question() {
    return "Resetting '%s' to %s forgets how far it has read. Its handler gets events again, or misses some."
        .formatted(name(), to.name());
  }

  @Override
  CompletionStage<ChangeResult> change(SubscriptionOperations operations) {
    return operations.reset(name(), to.offset(), isForced);
  }

  @Override
  String change() {
    return "reset";
  }
}
