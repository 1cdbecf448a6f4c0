// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.AtLeastOne;
import io.holdfast.cli.common.EventLines;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.fence.StreamOwnership;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "export",
    description =
        "Prints the events of a stream as CloudEvents, one JSON object per line. `stream"
            + " import` stores them again.")
final class ExportCommand extends OneStreamCommand {
  private static final Duration NO_TIMEOUT = Duration.ofDays(365);

  @Option(
      names = "--from",
      paramLabel = "VERSION",
      defaultValue = "1",
      converter = AtLeastOne.class,
      description = "The first event (default: the first one that is kept).")
  private int from;

  @Option(
      names = "--to",
      paramLabel = "VERSION",
      converter = AtLeastOne.class,
      description = "The last event (default: the last one of the stream).")
  private @Nullable Integer to;

  @Override
  int run(LocalNode node, StreamOwnership owner) {
    StreamReply.Info info = StreamSummary.info(node.settledPart(id()));
    long oldestMillis = KeptEvents.oldestMillis(info.metadata(), Instant.now());
    EventLines lines = new EventLines();
    AtomicLong lastPrinted = new AtomicLong();
    try {
      Answers.get(
          node.events()
              .current(
                  id(),
                  Math.max(from, KeptEvents.firstVersion(info)),
                  to == null ? Long.MAX_VALUE : to)
              .filter(row -> row.timestampMillis() >= oldestMillis)
              .runForeach(
                  row -> {
                    printLine(EventLines.forImport(lines.writeIntact(row), row));
                    lastPrinted.set(row.sequenceNr());
                  },
                  node.system()),
          NO_TIMEOUT);
    } catch (RuntimeException e) {
      if (lastPrinted.get() > 0) {
        String when = DamageException.in(e).isPresent() ? "After the repair, go" : "Go";
        tell(
            "The export is incomplete: the last event is %s. %s on with --from %s."
                .formatted(lastPrinted.get(), when, lastPrinted.get() + 1));
      }
      throw e;
    }
    return ExitCode.FINE;
  }
}
