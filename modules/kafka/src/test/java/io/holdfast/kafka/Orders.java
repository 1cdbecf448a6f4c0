// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.test.Patience;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Streams that all use the same event ids: 1, 2, 3 and so on. */
final class Orders {
  private static final int STREAMS = 8;

  record Noted(String text) {}

  private Orders() {}

  /** Appends the events with these ids to each stream. */
  static void append(EventStore store, int first, int last) throws Exception {
    List<NewEvent<Noted>> events =
        ids(first, last).stream().map(id -> NewEvent.of(new Noted(id)).withId(id)).toList();
    for (String stream : upTo(last).keySet()) {
      Patience.get(store.appendBatch(AppendBatchInput.of(stream, events)));
    }
  }

  /** The ids of each stream. */
  static Map<String, List<String>> upTo(int last) {
    Map<String, List<String>> streams = new TreeMap<>();
    for (int i = 0; i < STREAMS; i++) {
      streams.put("Order|" + i, ids(1, last));
    }
    return streams;
  }

  private static List<String> ids(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toList();
  }
}
