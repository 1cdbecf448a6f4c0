// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.jackson3;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Locale;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * Locales in the form of Jackson 2. Jackson 3 would take the script in {@code zh_TW_#Hant} for a
 * variant.
 */
final class Locales extends StdScalarDeserializer<Locale> {
  private static final ObjectMapper JACKSON_2 = new ObjectMapper();

  private Locales() {
    super(Locale.class);
  }

  static JacksonModule module() {
    return new SimpleModule("holdfast-locales")
        .addSerializer(Locale.class, ToStringSerializer.instance)
        .addDeserializer(Locale.class, new Locales())
        .addKeyDeserializer(
            Locale.class,
            new KeyDeserializer() {
              @Override
              public Locale deserializeKey(String key, DeserializationContext context) {
                return JACKSON_2.convertValue(key, Locale.class);
              }
            });
  }

  @Override
  public Locale deserialize(JsonParser json, DeserializationContext context) {
    return JACKSON_2.convertValue(context.readValue(json, String.class), Locale.class);
  }
}
