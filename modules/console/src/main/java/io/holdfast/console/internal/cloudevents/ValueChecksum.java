// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.console.internal.common.Json;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.internal.cassandra.table.Checksum;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The checksum of an event's values. The order of keys, the notation of numbers and the zone of the
 * time do not count. Exports depend on it, so it never changes.
 */
final class ValueChecksum {
  private final Checksum sum = new Checksum();

  private ValueChecksum() {}

  static int of(JsonNode payload, EventMetadata metadata) {
    Map<String, @Nullable Object> entries = new HashMap<>(metadata.entries());
    if (entries.get(Attributes.TIME) instanceof String time) {
      entries.put(Attributes.TIME, inUtc(time));
    }
    ValueChecksum values = new ValueChecksum();
    values.add(payload);
    values.add(
        Json.toTree(
            Arrays.asList(metadata.causationId(), metadata.correlationId(), metadata.userId())));
    values.add(Json.toTree(entries));
    return values.sum.value();
  }

  private static String inUtc(String time) {
    try {
      return OffsetDateTime.parse(time).toInstant().toString();
    } catch (DateTimeException noInstant) {
      return time;
    }
  }

  private void add(JsonNode json) {
    sum.add(json.getNodeType().name()).add(json.size());
    if (json.isObject()) {
      json.properties().stream()
          .sorted(Map.Entry.comparingByKey())
          .forEachOrdered(member -> {
            sum.add(member.getKey());
            add(member.getValue());
          });
    } else if (json.isArray()) {
      json.forEach(this::add);
    } else if (json.isNumber()) {
      addNumber(json.decimalValue());
    } else {
      sum.add(json.asText());
    }
  }

  /** The exponent may be too large for a {@code BigDecimal} without its trailing zeros. */
  private void addNumber(BigDecimal number) {
    BigDecimal digits = new BigDecimal(number.unscaledValue()).stripTrailingZeros();
    long scale = number.signum() == 0 ? 0 : (long) number.scale() + digits.scale();
    sum.add(digits.unscaledValue().toString()).add(scale);
  }
}
