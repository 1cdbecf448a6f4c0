// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.holdfast.eventstore.UnreadableEventException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The events that a list leaves out: the first one of each stream, with its cause. Thread-safe. */
public final class UnreadableEvents {
  private static final int MAX_STREAMS = 100;

  private final Map<String, Unreadable> byStream = new LinkedHashMap<>();

  record Unreadable(String streamId, long version, Problem problem) {}

  synchronized void add(Unreadable event) {
    if (byStream.size() < MAX_STREAMS) {
      byStream.putIfAbsent(event.streamId(), event);
    }
  }

  void add(UnreadableEventException event) {
    add(new Unreadable(event.streamId(), event.version(), Failures.problem(event)));
  }

  synchronized void clear() {
    byStream.clear();
  }

  public synchronized ArrayNode json() {
    ArrayNode json = ApiJson.MAPPER.createArrayNode();
    for (Unreadable event : byStream.values()) {
      json.addObject()
          .put("streamId", event.streamId())
          .put("version", event.version())
          .set("problem", event.problem().json());
    }
    return json;
  }
}
