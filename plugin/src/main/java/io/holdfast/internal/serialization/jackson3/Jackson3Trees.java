// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.jackson3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.holdfast.internal.serialization.StoredJson;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lets Jackson 2 write and read the trees of Jackson 3, which it would take for beans. A tree
 * passes between them as JSON text. NaN is not quoted there, so it cannot pass for a string.
 */
public final class Jackson3Trees {
  private Jackson3Trees() {}

  /** Jackson 3 starts only when a tree needs it. */
  private static final class Lazy {
    static final JsonFactory JACKSON_2 = StoredJson.factory();
    static final JsonMapper JACKSON_3 =
        Jackson3Mappers.plain().disable(JsonWriteFeature.WRITE_NAN_AS_STRINGS).build();
  }

  public static boolean isTree(Object payload) {
    return payload instanceof JsonNode;
  }

  public static Module module() {
    return new SimpleModule("holdfast-trees")
        .addSerializer(JsonNode.class, new Writing())
        .addDeserializer(JsonNode.class, new Reading<>(JsonNode.class))
        .addDeserializer(ObjectNode.class, new Reading<>(ObjectNode.class))
        .addDeserializer(ArrayNode.class, new Reading<>(ArrayNode.class));
  }

  private static final class Writing extends JsonSerializer<JsonNode> {
    @Override
    public void serialize(JsonNode tree, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      try (JsonParser tokens =
          Lazy.JACKSON_2.createParser(Lazy.JACKSON_3.writeValueAsString(tree))) {
        while (tokens.nextToken() != null) {
          if (tokens.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
            json.writeNumber(tokens.getText()); // A copy as a double could lose digits.
          } else {
            json.copyCurrentEvent(tokens);
          }
        }
      }
    }
  }

  private static final class Reading<T> extends JsonDeserializer<T> {
    private final Class<T> type;

    Reading(Class<T> type) {
      this.type = type;
    }

    @Override
    public T deserialize(JsonParser json, DeserializationContext context) throws IOException {
      return type.cast(
          Jackson3Binding.read(
              Lazy.JACKSON_3, context.readTree(json).toString().getBytes(UTF_8), type));
    }

    /** An explicit null becomes a node if the type allows that. A missing field stays null. */
    @Override
    public @Nullable T getNullValue(DeserializationContext context) {
      return type == JsonNode.class ? type.cast(NullNode.getInstance()) : null;
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) {
      return null;
    }
  }
}
