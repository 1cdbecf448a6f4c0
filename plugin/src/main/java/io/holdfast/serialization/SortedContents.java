// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import io.holdfast.internal.serialization.json.ContentOrder;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes Jackson 2 sort maps and sets ({@link ContentOrder}), so a retry has the same bytes. */
final class SortedContents extends BeanSerializerModifier {
  private static final long serialVersionUID = 1L;

  private final ObjectMapper mapper;
  private final ContentOrder order = new ContentOrder(this::sortKey);

  private SortedContents(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** A copy of the mapper that sorts; the mapper itself if it cannot be copied. */
  static ObjectMapper in(ObjectMapper given) {
    ObjectMapper mapper;
    try {
      mapper = given.copy();
    } catch (IllegalStateException e) { // Its class does not support copies.
      return given;
    }
    return mapper.setSerializerFactory(
        mapper.getSerializerFactory().withSerializerModifier(new SortedContents(mapper)));
  }

  @Override
  public JsonSerializer<?> modifyMapSerializer(
      SerializationConfig config,
      MapType type,
      BeanDescription description,
      JsonSerializer<?> serializer) {
    return new Sorting(serializer);
  }

  @Override
  public JsonSerializer<?> modifyCollectionSerializer(
      SerializationConfig config,
      CollectionType type,
      BeanDescription description,
      JsonSerializer<?> serializer) {
    return type.isTypeOrSubTypeOf(Set.class) && !type.isTypeOrSubTypeOf(EnumSet.class)
        ? new Sorting(serializer)
        : serializer;
  }

  private String sortKey(@Nullable Object element) {
    try {
      return mapper.writeValueAsString(element);
    } catch (JsonProcessingException e) {
      // The mapper cannot write it alone, but the set may have its own serializer for elements.
      return String.valueOf(element);
    }
  }

  private final class Sorting extends JsonSerializer<Object> implements ContextualSerializer {
    private final JsonSerializer<Object> delegate;

    @SuppressWarnings("unchecked")
    Sorting(JsonSerializer<?> delegate) {
      this.delegate = (JsonSerializer<Object>) delegate;
    }

    @Override
    public JsonSerializer<?> createContextual(
        SerializerProvider provider, @Nullable BeanProperty property) throws JsonMappingException {
      return new Sorting(provider.handlePrimaryContextualization(delegate, property));
    }

    @Override
    public void serialize(Object value, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      delegate.serialize(order.sorted(value), json, provider);
    }

    /** Does not sort. With a sorted copy, the type id would name the class of that copy. */
    @Override
    public void serializeWithType(
        Object value, JsonGenerator json, SerializerProvider provider, TypeSerializer type)
        throws IOException {
      delegate.serializeWithType(value, json, provider, type);
    }

    @Override
    public boolean isEmpty(SerializerProvider provider, Object value) {
      return delegate.isEmpty(provider, value);
    }
  }
}
