// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Random CloudEvents in JSON: attributes of all types, and data of all kinds. */
public final class RandomCloudEvents {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final String[] TEXTS = {
    "ada", "", " ", "\"quoted\" \\ back", "Grüße, 世界", "🚀", "null", "17", "<a/>", "a b"
  };
  private static final String[] SOURCES = {
    "shop", "urn:uuid:6e8bc430-9c3a-11d9-9669-0800200c9a66", "https://a.example/b?c=d#e", "/x/1"
  };
  private static final String[] TIMES = {
    "2026-01-05T08:00:00Z", "2026-01-05T08:00:00.500Z", "1969-12-31T23:59:59.123456789+05:30"
  };
  private static final String[] JSON_TYPES = {
    "application/json", "text/json", "application/vnd.shop.v2+json; charset=utf-8"
  };
  private static final String[] OTHER_TYPES = {"text/plain", "application/xml;charset=utf-8"};

  private final Random random;

  public RandomCloudEvents(long seed) {
    this.random = new Random(seed);
  }

  /** An event of a stream. */
  public ObjectNode next(String subject, String id) {
    ObjectNode event = JSON.objectNode();
    event.put("specversion", "1.0").put("id", id).put("subject", subject);
    event.put("source", any(SOURCES)).put("type", "T" + random.nextInt(9));
    if (random.nextBoolean()) {
      event.put("time", any(TIMES));
    }
    if (random.nextInt(3) == 0) {
      event.put("dataschema", "https://a.example/schema/" + random.nextInt(9));
    }
    for (String name : new String[] {"userid", "correlationid", "causationid"}) {
      if (random.nextBoolean()) {
        event.set(name, random.nextBoolean() ? extension() : text());
      }
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      event.set(
          random.nextBoolean() ? "x" + i : "anameofmorethantwentycharacters" + i, extension());
    }
    if (random.nextInt(4) == 0) {
      event.put("holdfasttags", "[\"a:1\",\"b:%s\"]".formatted(random.nextInt(9)));
    }
    addData(event);
    return event;
  }

  private void addData(ObjectNode event) {
    switch (random.nextInt(5)) {
      case 0 -> event.set("data", json(0));
      case 1 -> event.put("datacontenttype", any(JSON_TYPES)).set("data", json(0));
      case 2 -> event.put("datacontenttype", any(OTHER_TYPES)).set("data", text());
      case 3 -> {
        byte[] bytes = new byte[random.nextInt(9)];
        random.nextBytes(bytes);
        event.put("data_base64", Base64.getEncoder().encodeToString(bytes));
        if (random.nextBoolean()) {
          event.put("datacontenttype", "image/png");
        }
      }
      default -> {}
    }
  }

  private JsonNode extension() {
    return switch (random.nextInt(3)) {
      case 0 -> JSON.booleanNode(random.nextBoolean());
      case 1 -> JSON.numberNode(random.nextInt());
      default -> text();
    };
  }

  private JsonNode text() {
    return JSON.textNode(any(TEXTS));
  }

  /** Any JSON but null, which this format cannot tell from missing data. */
  private JsonNode json(int depth) {
    return switch (random.nextInt(depth < 3 ? 7 : 5)) {
      case 0 -> JSON.booleanNode(random.nextBoolean());
      case 1 -> JSON.numberNode(new BigDecimal("0.10").add(BigDecimal.valueOf(random.nextInt(99))));
      case 2 -> JSON.numberNode(new BigInteger(random.nextInt(90), random));
      case 3, 4 -> text();
      case 5 -> {
        ArrayNode array = JSON.arrayNode();
        for (int i = random.nextInt(4); i > 0; i--) {
          array.add(json(depth + 1));
        }
        yield array.addNull();
      }
      default -> {
        ObjectNode object = JSON.objectNode();
        for (int i = random.nextInt(4); i > 0; i--) {
          object.set(any(TEXTS), json(depth + 1));
        }
        yield object.putNull("nothing");
      }
    };
  }

  private String any(String[] values) {
    return values[random.nextInt(values.length)];
  }

  /** The attributes and the data of an event, each as its text in JSON, by name. */
  public static Map<String, String> attributes(JsonNode event) {
    Map<String, String> attributes = new TreeMap<>();
    event
        .properties()
        .forEach(field -> attributes.put(field.getKey(), field.getValue().toString()));
    return attributes;
  }
}
