// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.jackson3;

import io.holdfast.internal.serialization.json.ContentOrder;
import io.holdfast.internal.serialization.json.Conversion;
import io.holdfast.internal.serialization.json.Conversion.Token;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.AbstractTypeResolver;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalDoubleDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalIntDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalLongDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.ReferenceType;

/**
 * Makes Jackson 3 read values as they are stored: maps and sets in their {@linkplain
 * ContentOrder#readAs stored order}, and others only if their {@link Conversion} keeps them. An
 * application's own deserializers are left alone.
 */
final class Jackson3Values extends SimpleModule {
  private static final long serialVersionUID = 1L;

  Jackson3Values() {
    super("holdfast-values");
    // Jackson passes these three to a modifier only if a module supplies them.
    addDeserializer(OptionalInt.class, new OptionalIntDeserializer());
    addDeserializer(OptionalLong.class, new OptionalLongDeserializer());
    addDeserializer(OptionalDouble.class, new OptionalDoubleDeserializer());
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    context.addAbstractTypeResolver(new StoredOrder());
    context.addDeserializerModifier(new Checks());
  }

  private static final class StoredOrder extends AbstractTypeResolver {
    @Override
    public @Nullable JavaType findTypeMapping(DeserializationConfig config, JavaType type) {
      JavaType key = type.isMapLikeType() ? type.getKeyType() : type.getContentType();
      boolean hasTypeIds = config.getDefaultTyper(type) != null;
      Class<?> linked =
          key == null
              ? null
              : ContentOrder.readAs(type.getRawClass(), key.getRawClass(), hasTypeIds);
      return linked == null ? null : config.getTypeFactory().constructSpecializedType(type, linked);
    }
  }

  private static final class Checks extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> plain) {
      return checked(bean.getBeanClass(), plain);
    }

    @Override
    public ValueDeserializer<?> modifyReferenceDeserializer(
        DeserializationConfig config,
        ReferenceType type,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> plain) {
      return checked(type.getRawClass(), plain);
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
        DeserializationConfig config,
        ArrayType type,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> plain) {
      return checked(type.getRawClass(), plain);
    }

    @Override
    public ValueDeserializer<?> modifyCollectionDeserializer(
        DeserializationConfig config,
        CollectionType type,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> plain) {
      return checked(type.getRawClass(), plain);
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(
        DeserializationConfig config, JavaType type, KeyDeserializer plain) {
      return Conversion.ofKeys(type.getRawClass())
          .filter(_ -> isJacksons(plain))
          .<KeyDeserializer>map(to -> new ConvertingKeys(plain, to))
          .orElse(plain);
    }

    private static boolean isJacksons(Object deserializer) {
      return deserializer.getClass().getName().startsWith("tools.jackson.");
    }

    private static ValueDeserializer<?> checked(Class<?> type, ValueDeserializer<?> plain) {
      if (!isJacksons(plain)) {
        return plain;
      } else if (Set.class.isAssignableFrom(type)) {
        return new WholeSet(plain);
      }
      return Conversion.to(type)
          .<ValueDeserializer<?>>map(to -> new Converting(plain, to))
          .orElse(plain);
    }
  }

  private static final class Converting extends DelegatingDeserializer {
    private final Conversion conversion;

    Converting(ValueDeserializer<?> plain, Conversion conversion) {
      super(plain);
      this.conversion = conversion;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> plain) {
      return new Converting(plain, conversion);
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
      if (!handledType().isArray()) {
        check(json);
        boolean isInteger = json.hasToken(JsonToken.VALUE_NUMBER_INT);
        Object read = super.deserialize(json, context);
        if (isInteger && Conversion.hasWrongUnit(read)) {
          throw conversion.refusal(json.getString(), json.streamReadContext().pathAsPointer());
        }
        return read;
      }
      JsonParser elements =
          new JsonParserDelegate(json) {
            @Override
            public JsonToken nextToken() {
              JsonToken next = super.nextToken();
              check(json);
              return next;
            }
          };
      return super.deserialize(elements, context);
    }

    /** Kotlin's and Scala's modules may also ask for this value if a field is absent. */
    @Override
    public @Nullable Object getNullValue(DeserializationContext context) {
      JsonParser json = context.getParser();
      if (handledType().isPrimitive() && json != null && json.hasToken(JsonToken.VALUE_NULL)) {
        throw conversion.refusal("null", json.streamReadContext().pathAsPointer());
      }
      return super.getNullValue(context);
    }

    private void check(JsonParser json) {
      Token token =
          switch (json.currentToken()) {
            case VALUE_NUMBER_INT -> Token.INTEGER;
            case VALUE_NUMBER_FLOAT -> Token.FRACTION;
            case VALUE_STRING -> Token.STRING;
            case VALUE_NULL -> Token.NULL;
            case null, default -> null;
          };
      if (token != null
          && conversion.mayChange(token)
          && !conversion.keeps(token, json.getString())) {
        throw conversion.refusal(json.getString(), json.streamReadContext().pathAsPointer());
      }
    }
  }

  private static final class ConvertingKeys extends KeyDeserializer {
    private final KeyDeserializer plain;
    private final Conversion conversion;

    ConvertingKeys(KeyDeserializer plain, Conversion conversion) {
      this.plain = plain;
      this.conversion = conversion;
    }

    @Override
    public Object deserializeKey(String key, DeserializationContext context) {
      conversion.requireKey(key);
      return plain.deserializeKey(key, context);
    }
  }

  private static final class WholeSet extends DelegatingDeserializer {
    WholeSet(ValueDeserializer<?> plain) {
      super(plain);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> plain) {
      return new WholeSet(plain);
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
      TokenStreamContext array = json.isExpectedStartArrayToken() ? json.streamReadContext() : null;
      Object set = super.deserialize(json, context);
      Conversion.requireAllElements(set, array == null ? 0 : array.getEntryCount());
      return set;
    }
  }
}
