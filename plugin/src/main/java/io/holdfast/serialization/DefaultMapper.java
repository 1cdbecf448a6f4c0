// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeFeature;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.internal.serialization.json.JacksonVersions;
import java.net.InetAddress;

/** The default mapper of a {@link JsonEventSerializer}. It can read everything that it writes. */
final class DefaultMapper {
  private DefaultMapper() {}

  static ObjectMapper create() {
    try {
      return configured();
    } catch (LinkageError e) {
      throw JacksonVersions.explain(e);
    }
  }

  private static ObjectMapper configured() {
    return JsonMapper.builder(StoredJson.factory())
        .addModule(new Jdk8Module())
        .addModule(new JavaTimeModule().disable(JavaTimeFeature.NORMALIZE_DESERIALIZED_ZONE_ID))
        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
        .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
        .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
        // The number of an address. Its host name may have another one later, or none.
        .withConfigOverride(
            InetAddress.class,
            address -> address.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.NUMBER)))
        .build();
  }
}
