// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.jackson3;

import io.holdfast.internal.serialization.json.ContentOrder;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/** Makes Jackson 3 write maps and sets in their {@link ContentOrder}. */
final class Jackson3Order extends ValueSerializerModifier {
  private static final long serialVersionUID = 1L;

  private final ContentOrder order;

  Jackson3Order(ContentOrder order) {
    this.order = order;
  }

  @Override
  public ValueSerializer<?> modifyMapSerializer(
      SerializationConfig config,
      MapType type,
      BeanDescription.Supplier bean,
      ValueSerializer<?> serializer) {
    return new Sorting(serializer);
  }

  @Override
  public ValueSerializer<?> modifyCollectionSerializer(
      SerializationConfig config,
      CollectionType type,
      BeanDescription.Supplier bean,
      ValueSerializer<?> serializer) {
    return type.isTypeOrSubTypeOf(Set.class) ? new Sorting(serializer) : serializer;
  }

  private final class Sorting extends ValueSerializer<Object> {
    private final ValueSerializer<Object> delegate;

    @SuppressWarnings("unchecked")
    Sorting(ValueSerializer<?> delegate) {
      this.delegate = (ValueSerializer<Object>) delegate;
    }

    @Override
    public ValueSerializer<?> createContextual(
        SerializationContext context, @Nullable BeanProperty property) {
      return new Sorting(delegate.createContextual(context, property));
    }

    @Override
    public void serialize(Object value, JsonGenerator json, SerializationContext context) {
      delegate.serialize(order.sorted(value), json, context);
    }

    @Override
    public void serializeWithType(
        Object value, JsonGenerator json, SerializationContext context, TypeSerializer type) {
      delegate.serializeWithType(value, json, context, type);
    }

    @Override
    public boolean isEmpty(SerializationContext context, Object value) {
      return delegate.isEmpty(context, value);
    }
  }
}
