// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.jackson3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.internal.serialization.json.JsonBinding;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

/** Lets Jackson 3 write and read the trees of Jackson 2, which it would take for beans. */
final class Jackson2Trees {
  private Jackson2Trees() {}

  static JacksonModule module(JsonBinding jackson2) {
    return new SimpleModule("holdfast-trees")
        .addSerializer(JsonNode.class, new Writing(jackson2))
        .addDeserializer(JsonNode.class, new Reading<>(jackson2, JsonNode.class))
        .addDeserializer(ObjectNode.class, new Reading<>(jackson2, ObjectNode.class))
        .addDeserializer(ArrayNode.class, new Reading<>(jackson2, ArrayNode.class));
  }

  private static final class Writing extends ValueSerializer<JsonNode> {
    private final JsonBinding jackson2;

    Writing(JsonBinding jackson2) {
      this.jackson2 = jackson2;
    }

    @Override
    public void serialize(JsonNode tree, JsonGenerator json, SerializationContext context) {
      try {
        json.writeRawValue(new String(jackson2.write(tree, /* isBound= */ false), UTF_8));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static final class Reading<T> extends ValueDeserializer<T> {
    private final JsonBinding jackson2;
    private final Class<T> type;

    Reading(JsonBinding jackson2, Class<T> type) {
      this.jackson2 = jackson2;
      this.type = type;
    }

    @Override
    public T deserialize(JsonParser json, DeserializationContext context) {
      try {
        return type.cast(jackson2.read(context.readTree(json).toString().getBytes(UTF_8), type));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public @Nullable Object getNullValue(DeserializationContext context) {
      return type == JsonNode.class ? NullNode.getInstance() : null;
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) {
      return null;
    }
  }
}
