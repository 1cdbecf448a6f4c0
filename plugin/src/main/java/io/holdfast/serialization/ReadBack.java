// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static io.holdfast.internal.serialization.StoredJson.ordered;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.internal.serialization.StoredJson;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.util.ByteString;

/**
 * Decides which payloads are written a second time, and checks that they lose nothing. A payload
 * that is written, read and written again must give the same JSON, because a class can lose values
 * when it is read, without an error.
 *
 * <p>This check takes longer than writing the payload. So it is done only once for each event type
 * and {@link StoredJson.Shape}, unless it depends on the values whether a payload can be read.
 * Thread-safe.
 */
final class ReadBack {
  /** The number of shapes to remember. Payloads with other shapes are checked each time. */
  private static final int MAX_SHAPES = 10_000;

  private static final int MAX_SHOWN = 100;

  private record Known(String type, long shape) {}

  private final Set<String> always;
  private final Set<Known> known = ConcurrentHashMap.newKeySet();

  /**
   * @param always the event types of which every payload is checked
   */
  ReadBack(Set<String> always) {
    this.always = Set.copyOf(always);
  }

  boolean isNeeded(String type, StoredJson.Shape shape) {
    return always.contains(type) || !known.contains(new Known(type, shape.hash()));
  }

  void succeeded(String type, StoredJson.Shape shape) {
    if (!always.contains(type) && known.size() < MAX_SHAPES) {
      known.add(new Known(type, shape.hash()));
    }
  }

  /**
   * Compares a payload's JSON with the JSON after it was read back. The order of elements may
   * differ.
   *
   * @throws SerializationException if the two differ; the message says where
   */
  static void checkSame(String type, Object payload, ByteString written, ByteString again) {
    if (again.equals(written)) {
      return;
    }
    JsonNode before = StoredJson.tree(written);
    JsonNode after = StoredJson.tree(again);
    if (!ordered(before).equals(ordered(after))) {
      throw SerializationException.withSummary(
          "payload of event type '%s' (%s) would lose something"
              .formatted(type, payload.getClass().getName()),
          difference("", before, after)
              + "; make its class one that Jackson reads as it writes it, by its annotations or a record",
          null);
    }
  }

  private static String difference(String path, JsonNode written, JsonNode again) {
    if (written.isObject() && again.isObject() && written.size() == again.size()) {
      for (Map.Entry<String, JsonNode> field : written.properties()) {
        JsonNode other = again.get(field.getKey());
        if (other == null) {
          break;
        } else if (!ordered(field.getValue()).equals(ordered(other))) {
          return difference(path + "/" + field.getKey(), field.getValue(), other);
        }
      }
    }
    return "%s would come back as %s%s"
        .formatted(shown(written), shown(again), path.isEmpty() ? "" : " at '" + path + "'");
  }

  private static String shown(JsonNode node) {
    String text = node.toString();
    return text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "…";
  }
}
