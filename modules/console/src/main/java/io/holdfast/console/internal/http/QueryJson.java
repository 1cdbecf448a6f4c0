// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.ExpectedVersion;
import java.util.ArrayList;
import java.util.List;

/** Reads queries of types and tags, and conditions with such queries, from the JSON of the API. */
final class QueryJson {
  private static final List<String> CONDITION = List.of("query", "afterVersion");
  private static final List<String> ITEM = List.of("types", "tags");

  private QueryJson() {}

  /**
   * The condition that no event matches. Without {@code afterVersion}, no event of the whole stream
   * may match.
   *
   * @throws Problem if the condition cannot be understood
   */
  static ExpectedVersion noneMatching(JsonNode condition) {
    ApiJson.requireOnly(CONDITION, condition, "noneMatching");
    JsonNode after = condition.path("afterVersion");
    if (!after.isMissingNode() && !ApiJson.isVersion(after)) {
      throw Problem.badRequest("noneMatching: afterVersion is no version, such as 3")
          .with("value", after);
    }
    return ExpectedVersion.noneMatching(read(condition.path("query")), after.longValue());
  }

  /**
   * A query: an array of items, of which an event must match one.
   *
   * @throws Problem if it is something else
   */
  static EventQuery read(JsonNode query) {
    List<EventQuery.Item> items = new ArrayList<>();
    for (JsonNode item : query) {
      if (!item.isObject()) {
        throw noQuery(query);
      }
      ApiJson.requireOnly(ITEM, item, "an item of the query");
      items.add(
          new EventQuery.Item(
              ApiJson.texts(item, "types", "the query"), ApiJson.texts(item, "tags", "the query")));
    }
    if (items.isEmpty() || !query.isArray()) {
      throw noQuery(query);
    }
    return new EventQuery(items);
  }

  private static Problem noQuery(JsonNode value) {
    return Problem.badRequest(
            "the query is no array of items, such as [{\"types\": [\"CourseDefined\"], \"tags\": [\"course:c1\"]}]")
        .with("value", value);
  }
}
