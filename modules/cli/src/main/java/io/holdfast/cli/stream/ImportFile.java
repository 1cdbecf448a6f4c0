// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.Json;
import io.holdfast.console.internal.cloudevents.CloudEventReader;
import io.holdfast.console.internal.cloudevents.LogEntry;
import io.holdfast.console.internal.cloudevents.Place;
import io.holdfast.console.internal.cloudevents.StoredForm;
import io.holdfast.console.internal.cloudevents.UnreadableLogException;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and checks a whole file of CloudEvents. */
final class ImportFile {
  /** The events stay in memory, and need several times the room of their text. */
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

  /** An event, and where the file has it. */
  record Line(Place place, StoredForm event) {}

  private ImportFile() {}

  /**
   * The events of each stream, in the order of the file.
   *
   * @throws IllegalArgumentException at the first event that an append would not take
   */
  static Map<String, List<Line>> read(
      Path file, @Nullable String defaultStream, StreamLimits limits) {
    Map<String, List<Line>> streams = new LinkedHashMap<>();
    try (InputStream in = new FileInputStream(file.toFile());
        CloudEventReader reader =
            CloudEventReader.keepingBytes(in, MAX_BYTES, defaultStream, "--default-stream")) {
      for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
        switch (entry) {
          case LogEntry.Broken broken -> throw refusal(broken.place(), broken.reason());
          case LogEntry.Event event ->
              streams
                  .computeIfAbsent(event.streamId(), id -> new ArrayList<>())
                  .add(checked(event, limits));
        }
      }
      return streams;
    } catch (UnreadableLogException e) {
      throw new IllegalArgumentException(
          "Nothing was imported: %s %s.".formatted(file, e.getMessage()), e);
    } catch (IOException e) {
      throw new IllegalArgumentException("The file cannot be read: " + e.getMessage(), e);
    }
  }

  private static Line checked(LogEntry.Event entry, StreamLimits limits) {
    StoredForm event;
    try {
      event = StoredForm.of(entry.event());
    } catch (IllegalArgumentException | SerializationException e) {
      throw refusal(entry.place(), String.valueOf(e.getMessage()));
    }
    SerializedPayload payload = event.data().payload();
    Optional<String> problem =
        limits.checkStreamId(entry.streamId()).or(() -> limits.checkEvents(List.of(event.data())));
    if (problem.isPresent()) {
      throw refusal(entry.place(), problem.get());
    } else if (payload.isJson() && !Json.isValid(payload.bytes())) {
      throw refusal(
          entry.place(), "its bytes are not JSON; correct them, or its 'datacontenttype'");
    }
    return new Line(entry.place(), event);
  }

  static IllegalArgumentException refusal(Place place, String reason) {
    return new IllegalArgumentException("Nothing was imported: %s: %s.".formatted(place, reason));
  }
}
