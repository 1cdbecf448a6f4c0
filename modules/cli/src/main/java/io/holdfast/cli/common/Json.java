// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.internal.serialization.Utf8Strings;
import io.holdfast.serialization.SerializationException;
import java.io.IOException;
import org.apache.pekko.util.ByteString;

/**
 * Writes the JSON of all commands. It is plain ASCII, so that neither the locale nor a terminal can
 * change it. Numbers keep all their digits. Fields without a value are left out.
 */
public final class Json {
  public static final JsonMapper MAPPER =
      JsonMapper.builder(StoredJson.factory())
          .addModule(new JavaTimeModule())
          .addModule(new Jdk8Module())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .build();

  private Json() {}

  /** Whether the bytes are one JSON value in UTF-8. */
  public static boolean isValid(ByteString bytes) {
    try {
      StoredJson.check(bytes.utf8String());
      return Utf8Strings.isText(bytes);
    } catch (IOException | NumberFormatException | SerializationException e) {
      return false;
    }
  }
}
