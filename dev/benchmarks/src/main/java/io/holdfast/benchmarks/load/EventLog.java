// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** The events of an application's streams. Immutable. */
public final class EventLog {
  /**
   * The lengths of the generated streams, as pairs of a number of events and a number of streams.
   * Together they are 262,200 events in 13,087 streams, like the loan applications of the BPI
   * Challenge 2012, a public log.
   */
  private static final int[][] LENGTHS = {
    {3, 3_400},
    {6, 2_000},
    {8, 1_100},
    {11, 900},
    {18, 1_215},
    {25, 1_200},
    {33, 1_100},
    {42, 690},
    {55, 700},
    {70, 450},
    {90, 230},
    {120, 80},
    {175, 22}
  };

  private static final int MAX_LENGTH = 175;

  /** The number of streams that differ in more than their length. */
  private static final int APPLICATIONS = 50;

  private static final int TYPES = 36;
  private static final int USERS = 69;

  private final List<List<StreamEvent>> streams;

  /** The stream of each event, in the order of the log. */
  private final int[] order;

  private EventLog(List<List<StreamEvent>> streams, IntStream order) {
    this.streams = List.copyOf(streams);
    this.order = order.toArray();
  }

  /**
   * The stream of an event.
   *
   * @param event a number from 0. After the last event, the log begins again with new streams
   */
  public int streamOf(int event) {
    return event / order.length * streams.size() + order[event % order.length];
  }

  /**
   * The events of a stream.
   *
   * @param stream a number from 0. After the last stream, the first one follows again
   */
  public List<StreamEvent> events(int stream) {
    return streams.get(stream % streams.size());
  }

  /**
   * A log.
   *
   * @param file the log's file, as {@link #read} takes it; {@code null} for a generated log
   */
  public static EventLog of(@Nullable String file) throws IOException {
    return file == null ? generate() : read(Path.of(file));
  }

  /** A log that is always the same, with one stream after the other. */
  static EventLog generate() {
    List<List<StreamEvent>> applications =
        IntStream.range(0, APPLICATIONS).mapToObj(EventLog::application).toList();
    List<List<StreamEvent>> streams = new ArrayList<>();
    for (int[] length : LENGTHS) {
      for (int i = 0; i < length[1]; i++) {
        // Streams share their events, so that the log takes little memory.
        streams.add(applications.get(i % APPLICATIONS).subList(0, length[0]));
      }
    }
    Collections.shuffle(streams, new Random(StreamChooser.SEED));
    return new EventLog(
        streams,
        IntStream.range(0, streams.size())
            .flatMap(stream -> streams.get(stream).stream().mapToInt(event -> stream)));
  }

  private static List<StreamEvent> application(int number) {
    Random random = new Random(StreamChooser.SEED + number);
    List<StreamEvent> events = new ArrayList<>();
    for (int step = 0; step < MAX_LENGTH; step++) {
      ObjectNode payload =
          JsonNodeFactory.instance
              .objectNode()
              .put("group", "Group %s".formatted(random.nextInt(10)))
              .put("task", "task-%s".formatted(random.nextInt(100_000)))
              .put("amount", 100 * random.nextInt(500))
              .put("lifecycle", "complete");
      events.add(
          new StreamEvent(
              "Step %s of the application".formatted(step % TYPES),
              payload,
              "Resource%s".formatted(random.nextInt(USERS))));
    }
    return events;
  }

  /**
   * Reads a file with one CloudEvent in JSON on each line. The event's {@code subject} is the
   * stream, its {@code data} the payload, and its {@code userid}, if any, the user.
   *
   * @param file compressed if its name ends in {@code .gz}
   * @throws IllegalArgumentException if a line has no subject, type or data, or if there is no line
   */
  public static EventLog read(Path file) throws IOException {
    ObjectMapper json = new ObjectMapper();
    Map<String, Integer> numbers = new HashMap<>();
    List<List<StreamEvent>> streams = new ArrayList<>();
    IntStream.Builder order = IntStream.builder();
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(open(file), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonNode event = json.readTree(line);
        if (!event.hasNonNull("subject") || !event.hasNonNull("type") || !event.has("data")) {
          throw new IllegalArgumentException(
              "%s has a line without subject, type or data; each line must be a CloudEvent in JSON: %s"
                  .formatted(file, line));
        }
        int stream = numbers.computeIfAbsent(event.get("subject").asText(), id -> streams.size());
        if (stream == streams.size()) {
          streams.add(new ArrayList<>());
        }
        order.add(stream);
        streams
            .get(stream)
            .add(
                new StreamEvent(
                    event.get("type").asText(),
                    event.get("data"),
                    event.hasNonNull("userid") ? event.get("userid").asText() : null));
      }
    }
    if (streams.isEmpty()) {
      throw new IllegalArgumentException(file + " is empty; name a file with events");
    }
    return new EventLog(streams, order.build());
  }

  private static InputStream open(Path file) throws IOException {
    InputStream bytes = Files.newInputStream(file);
    return file.toString().endsWith(".gz") ? new GZIPInputStream(bytes) : bytes;
  }
}
