// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.demo;

import io.holdfast.console.internal.cloudevents.CloudEventReader;
import io.holdfast.console.internal.cloudevents.EventLimits;
import io.holdfast.console.internal.cloudevents.LogEntry;
import io.holdfast.console.internal.cloudevents.Place;
import io.holdfast.console.internal.cloudevents.UnreadableLogException;
import io.holdfast.sample.common.Console;
import io.holdfast.sample.transfer.Tally;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The log of a run, either from a file or generated. */
final class LogInput {
  /** The log is held in memory, to compare it with the stored events. */
  private static final long MAX_BYTES = 128 << 20;

  private static final int SHOWN_BROKEN_LINES = 20;

  private final Console console;
  private final DemoOptions options;
  private final EventLimits limits;

  LogInput(Console console, DemoOptions options, EventLimits limits) {
    this.console = console;
    this.options = options;
    this.limits = limits;
  }

  EventLog read() throws RefusedInputException {
    Path file = options.file();
    EventLog log =
        file == null
            ? OrderLogGenerator.generate(options.seed(), options.events())
            : readFile(file);
    console.line(
        "Event log   %s in %s, %s",
        Console.count(log.eventCount(), "event"),
        Console.count(log.streams().size(), "stream"),
        file == null ? "generated with --seed %s".formatted(options.seed()) : "from " + file);
    return log;
  }

  private EventLog readFile(Path file) throws RefusedInputException {
    if (Files.isDirectory(file)) {
      throw new RefusedInputException("%s is a folder, not a file.".formatted(file));
    }
    CloudEventReader.Options reading =
        new CloudEventReader.Options(
            limits, MAX_BYTES, options.defaultStream(), "--default-stream");
    try (InputStream in = Files.newInputStream(file);
        CloudEventReader reader = new CloudEventReader(in, reading)) {
      return readEntries(file, reader);
    } catch (NoSuchFileException e) {
      throw new RefusedInputException("There is no file %s.".formatted(file));
    } catch (UnreadableLogException e) {
      throw new RefusedInputException("%s %s.".formatted(file, e.getMessage()));
    } catch (IOException e) {
      throw new RefusedInputException("%s cannot be read: %s".formatted(file, e));
    }
  }

  private EventLog readEntries(Path file, CloudEventReader reader)
      throws IOException, RefusedInputException {
    EventLog.Builder log = new EventLog.Builder();
    Tally tally = new Tally();
    List<LogEntry.Broken> shown = new ArrayList<>();
    boolean givesUp = false;
    for (LogEntry entry = reader.next(); entry != null; entry = givesUp ? null : reader.next()) {
      tally.add(entry);
      if (entry instanceof LogEntry.Event event) {
        log.add(event.streamId(), event.event());
      } else if (shown.size() < SHOWN_BROKEN_LINES) {
        shown.add((LogEntry.Broken) entry);
      }
      givesUp = tally.isHopeless() && !options.skipBrokenLines();
    }
    for (LogEntry.Broken broken : shown) {
      Place place = broken.place();
      String object = place.number() == 1 ? "" : "object %s: ".formatted(place.number());
      console.line("%s:%d: %s%s", file, place.line(), object, broken.reason());
    }
    if (tally.broken() > shown.size()) {
      console.line("... and %,d more", tally.broken() - shown.size());
    }
    if (tally.broken() > 0) {
      refuseOrSkip(file, tally, givesUp);
    }
    return log.build();
  }

  private void refuseOrSkip(Path file, Tally tally, boolean gaveUp) throws RefusedInputException {
    String broken = Console.count(tally.broken(), "broken line");
    if (tally.events() > 0 && options.skipBrokenLines()) {
      console.line("Skipped     %s", broken);
      return;
    }
    throw new RefusedInputException(
        "%s is refused because of %s%s; nothing was written.%n%s"
            .formatted(
                file,
                broken,
                gaveUp ? ", and was not read further" : "",
                tally.events() == 0
                    ? "No line was an event that can be imported."
                    : "Correct them, or leave them out with --skip-broken-lines."));
  }
}
