// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.AbstractTypeResolver;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import io.holdfast.internal.serialization.json.ContentOrder;
import io.holdfast.internal.serialization.json.Conversion;
import io.holdfast.internal.serialization.json.Conversion.Token;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes Jackson 2 read values as they are stored: maps and sets in their {@linkplain
 * ContentOrder#readAs stored order}, and others only if their {@link Conversion} keeps them. An
 * application's own deserializers are left alone.
 */
final class Jackson2Values extends SimpleModule {
  private static final long serialVersionUID = 1L;

  @Override
  public void setupModule(SetupContext context) {
    context.addAbstractTypeResolver(new StoredOrder());
    context.addBeanDeserializerModifier(new Checks());
  }

  /** The deserializer without this module's check. */
  static JsonDeserializer<?> unchecked(JsonDeserializer<?> deserializer) {
    return deserializer instanceof Converting || deserializer instanceof WholeSet
        ? deserializer.getDelegatee()
        : deserializer;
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
      return linked == null ? null : config.constructSpecializedType(type, linked);
    }
  }

  private static final class Checks extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> plain) {
      Class<?> type = bean.getBeanClass(); // Jackson describes a Long as a long.
      return checked(type.isPrimitive() && isJacksons(plain) ? plain.handledType() : type, plain);
    }

    @Override
    public JsonDeserializer<?> modifyReferenceDeserializer(
        DeserializationConfig config,
        ReferenceType type,
        BeanDescription bean,
        JsonDeserializer<?> plain) {
      return checked(type.getRawClass(), plain);
    }

    @Override
    public JsonDeserializer<?> modifyArrayDeserializer(
        DeserializationConfig config,
        ArrayType type,
        BeanDescription bean,
        JsonDeserializer<?> plain) {
      return checked(type.getRawClass(), plain);
    }

    @Override
    public JsonDeserializer<?> modifyCollectionDeserializer(
        DeserializationConfig config,
        CollectionType type,
        BeanDescription bean,
        JsonDeserializer<?> plain) {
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
      return deserializer.getClass().getName().startsWith("com.fasterxml.jackson.");
    }

    private static JsonDeserializer<?> checked(Class<?> type, JsonDeserializer<?> plain) {
      if (!isJacksons(plain)) {
        return plain;
      } else if (Set.class.isAssignableFrom(type)) {
        return new WholeSet(plain);
      }
      return Conversion.to(type)
          .<JsonDeserializer<?>>map(to -> new Converting(plain, to))
          .orElse(plain);
    }
  }

  private static final class Converting extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final Conversion conversion;

    Converting(JsonDeserializer<?> plain, Conversion conversion) {
      super(plain);
      this.conversion = conversion;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> plain) {
      return new Converting(plain, conversion);
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
      if (!handledType().isArray()) {
        check(json);
        boolean isInteger = json.hasToken(JsonToken.VALUE_NUMBER_INT);
        Object read = super.deserialize(json, context);
        if (isInteger && Conversion.hasWrongUnit(read)) {
          throw conversion.refusal(json.getText(), json.getParsingContext().pathAsPointer());
        }
        return read;
      }
      JsonParser elements =
          new JsonParserDelegate(json) {
            @Override
            public JsonToken nextToken() throws IOException {
              JsonToken next = super.nextToken();
              check(json);
              return next;
            }
          };
      return super.deserialize(elements, context);
    }

    /** Kotlin's and Scala's modules may also ask for this value if a field is absent. */
    @Override
    public @Nullable Object getNullValue(DeserializationContext context)
        throws JsonMappingException {
      JsonParser json = context.getParser();
      if (handledType().isPrimitive() && json != null && json.hasToken(JsonToken.VALUE_NULL)) {
        throw conversion.refusal("null", json.getParsingContext().pathAsPointer());
      }
      return super.getNullValue(context);
    }

    private void check(JsonParser json) throws IOException {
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
          && !conversion.keeps(token, json.getText())) {
        throw conversion.refusal(json.getText(), json.getParsingContext().pathAsPointer());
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
    public Object deserializeKey(String key, DeserializationContext context) throws IOException {
      conversion.requireKey(key);
      return plain.deserializeKey(key, context);
    }
  }

  private static final class WholeSet extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    WholeSet(JsonDeserializer<?> plain) {
      super(plain);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> plain) {
      return new WholeSet(plain);
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
      JsonStreamContext array = json.isExpectedStartArrayToken() ? json.getParsingContext() : null;
      Object set = super.deserialize(json, context);
      Conversion.requireAllElements(set, array == null ? 0 : array.getEntryCount());
      return set;
    }
  }
}
