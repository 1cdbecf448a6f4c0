// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.orders;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.LogicalType;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;

/**
 * Converts the events, commands and states of orders from and to JSON. All fields are required, and
 * other fields are refused. Numbers are not taken for strings, nor strings or fractions for
 * numbers.
 */
public final class OrderJson {
  public static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfig(
              LogicalType.Textual,
              texts -> {
                texts.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail);
                texts.setCoercion(CoercionInputShape.Float, CoercionAction.Fail);
                texts.setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail);
              })
          .build();

  private static final JsonEventSerializer EVENTS = events().build();

  /** The types of an order's events. */
  static final Set<String> TYPES = EVENTS.knownTypes().keySet();

  private OrderJson() {}

  /** The builder of a serializer for an order's events. */
  static JsonEventSerializer.Builder events() {
    return JsonEventSerializer.lossless().mapper(MAPPER).register(OrderEvent.class);
  }

  /**
   * Passes an event that the HTTP API's store has read as a tree through the orders' serializer.
   *
   * @throws ParkEventException if it is not an order's event; the message is for the API's clients
   */
  static OrderEvent read(StreamDomainEvent<?> event) {
    if (!TYPES.contains(event.type()) || !(event.payload() instanceof ObjectNode data)) {
      throw new ParkEventException("the data is no JSON object of an order's event");
    }
    try {
      var json = SerializedPayload.json(1, ByteString.fromString(data.toString()));
      return (OrderEvent) EVENTS.deserialize(event.type(), json).get(0).payload();
    } catch (SerializationException e) {
      throw new ParkEventException(
          e.getCause() instanceof JsonMappingException field
              ? "field '%s' is missing, unknown, or of a wrong type".formatted(path(field))
              : "the data cannot be read",
          e);
    }
  }

  /** The path of the field that could not be read, such as {@code items.0.quantity}. */
  public static String path(JsonMappingException failure) {
    return failure.getPath().stream()
        .map(step ->
            step.getFieldName() == null ? Integer.toString(step.getIndex()) : step.getFieldName())
        .collect(Collectors.joining("."));
  }
}
