// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import io.holdfast.internal.serialization.ObjectFields;
import io.holdfast.internal.serialization.json.Language;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a Kotlin {@code object} as its one instance, whichever modules the mapper has. */
final class KotlinObjects extends DelegatingDeserializer {
  private static final long serialVersionUID = 1L;

  private final Field instance;

  private KotlinObjects(JsonDeserializer<?> bean, Field instance) {
    super(bean);
    this.instance = instance;
  }

  /** Wraps the deserializer of such an object, and returns any other one unchanged. */
  static JsonDeserializer<?> around(JsonDeserializer<?> deserializer, Class<?> type) {
    if (!(deserializer instanceof BeanDeserializerBase)
        || !Language.KOTLIN.has(type)
        || !hasOnlyPrivateNoArgConstructors(type)) {
      return deserializer;
    }
    return Stream.of(type.getFields())
        .filter(field -> field.getName().equals("INSTANCE") && field.getType() == type)
        .filter(field -> Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
        .findFirst()
        .<JsonDeserializer<?>>map(field -> new KotlinObjects(deserializer, field))
        .orElse(deserializer);
  }

  private static boolean hasOnlyPrivateNoArgConstructors(Class<?> type) {
    return Stream.of(type.getDeclaredConstructors())
        .allMatch(one -> one.getParameterCount() == 0 && Modifier.isPrivate(one.getModifiers()));
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> bean) {
    return new KotlinObjects(bean, instance);
  }

  @Override
  public @Nullable Object deserialize(JsonParser json, DeserializationContext context)
      throws IOException {
    Object ignoredCopy = super.deserialize(json, context); // Only consumes the JSON.
    return ObjectFields.get(instance, ignoredCopy); // The field is static.
  }
}
