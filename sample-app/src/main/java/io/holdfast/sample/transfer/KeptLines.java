// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.console.internal.cloudevents.EventLimits;
import io.holdfast.console.internal.cloudevents.LogEntry;
import io.holdfast.console.internal.cloudevents.Place;
import io.holdfast.console.internal.http.Problem;
import io.holdfast.eventstore.NewEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The lines that a strict import keeps until the end of the log, by stream. Lines need much less
 * memory than parsed events. Not thread-safe.
 */
final class KeptLines {
  private static final long MAX_BYTES = 32 << 20;

  /** The size at which a group of streams is complete. */
  private static final long GROUP_BYTES = 1 << 20;

  private final EventLimits limits;
  private final Map<String, Stream> streams = new LinkedHashMap<>();
  private long bytes;

  KeptLines(EventLimits limits) {
    this.limits = limits;
  }

  record Line(Place place, Supplier<NewEvent<JsonNode>> event) {}

  /** The lines of one stream. */
  static final class Stream {
    private final List<Line> lines = new ArrayList<>();
    private long bytes;

    List<Line> lines() {
      return lines;
    }
  }

  /** Adds an event, unless its stream has as many as fit one batch. */
  boolean add(LogEntry.Event event) {
    Stream stream = streams.computeIfAbsent(event.streamId(), id -> new Stream());
    // The store counts less for an event.
    long more = event.bytes() + EventLimits.ROW_BYTES;
    if (stream.lines.size() == limits.maxBatchEvents()
        || stream.bytes + more > limits.maxBatchBytes()) {
      return false;
    }
    stream.lines.add(new Line(event.place(), event.again()));
    stream.bytes += more;
    bytes += more;
    if (bytes > MAX_BYTES) {
      throw Problem.rejected(
              413,
              "body-too-large",
              String.format(
                  Locale.ROOT,
                  "a strict import can have %,d bytes; import the log in parts, each with all events of its streams",
                  MAX_BYTES))
          .with("limit", MAX_BYTES);
    }
    return true;
  }

  void remove(String streamId) {
    Stream stream = streams.remove(streamId);
    bytes -= stream == null ? 0 : stream.bytes;
  }

  void clear() {
    streams.clear();
    bytes = 0;
  }

  /** All streams, in groups of a limited size. */
  Source<List<Map.Entry<String, Stream>>, NotUsed> groups() {
    // Pekko's groupedWeighted takes another type of function in Pekko 2.
    List<List<Map.Entry<String, Stream>>> groups = new ArrayList<>();
    long size = GROUP_BYTES;
    for (Map.Entry<String, Stream> stream : streams.entrySet()) {
      if (size >= GROUP_BYTES) {
        groups.add(new ArrayList<>());
        size = 0;
      }
      groups.get(groups.size() - 1).add(stream);
      size += stream.getValue().bytes;
    }
    return Source.from(groups);
  }
}
