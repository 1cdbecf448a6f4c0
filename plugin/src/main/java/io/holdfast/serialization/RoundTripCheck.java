// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import com.fasterxml.jackson.databind.deser.std.ContainerDeserializerBase;
import com.fasterxml.jackson.databind.deser.std.EnumDeserializer;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.deser.std.ReferenceTypeDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds parts of a payload class that a mapper could write but not read. When a serializer is
 * built, this check walks through the types of all properties, and asks Jackson how it would read
 * each. It has three kinds of findings:
 *
 * <ul>
 *   <li>Unreadable, such as an interface without type ids: the check throws.
 *   <li>A {@link #loss}, such as a field that is read but never written.
 *   <li>{@linkplain #hasOpenTypes Open}: only the values can tell, and {@link JsonLossCheck} tests
 *       them.
 * </ul>
 */
final class RoundTripCheck {
  private static final String NO_CREATOR =
      "it has no constructor that Jackson would use; make it a record, compile its only constructor with -parameters, or annotate a constructor"
          + " with @JsonCreator and its parameters with @JsonProperty. Jackson misnames some getters: annotate a field such as xPosition with @JsonProperty(\"xPosition\")";
  private static final String NO_TYPE_IDS =
      "it is abstract, and its JSON would not say of which class it is; annotate it with"
          + " @JsonTypeInfo and @JsonSubTypes";
  private static final Set<JsonTypeInfo.Id> IDS_BY_NAME =
      Set.of(JsonTypeInfo.Id.NAME, JsonTypeInfo.Id.SIMPLE_NAME);

  private final ObjectMapper mapper;
  private final SerializerProvider serializers;
  private final DeserializationContext deserializers;
  private final Set<JavaType> checked = new HashSet<>();
  private boolean hasOpenTypes;
  private @Nullable JavaType rootType;
  private @Nullable String loss;

  RoundTripCheck(ObjectMapper mapper) {
    this.mapper = mapper;
    this.serializers = mapper.getSerializerProviderInstance();
    this.deserializers =
        ((DefaultDeserializationContext) mapper.getDeserializationContext())
            .createDummyInstance(mapper.getDeserializationConfig());
  }

  /** Throws {@link IllegalArgumentException} if such an event could be written but not read. */
  void check(String eventType, Class<?> payloadClass) {
    try {
      rootType = mapper.constructType(payloadClass);
      checkType(rootType, /* preset= */ null, /* presetIds= */ null, payloadClass.getSimpleName());
    } catch (IOException | IllegalArgumentException e) {
      String reason =
          e instanceof JsonMappingException failure ? failure.getOriginalMessage() : e.getMessage();
      throw new IllegalArgumentException(
          "events of type '%s' (%s) could be written and not be read: %s"
              .formatted(eventType, payloadClass.getName(), reason),
          e);
    }
  }

  /** Where and why writing would silently lose values. Stored events can still be read. */
  Optional<String> loss() {
    return Optional.ofNullable(loss);
  }

  /**
   * Whether it depends on the values, and not on the types alone, if an event can be read:
   *
   * <ul>
   *   <li>A type is written with the name of its class and is not sealed. It is not known which
   *       classes it has, and whether they can be found by their names. The same is true if an
   *       object has its own name in a property, or if unknown names stand for a default class.
   *   <li>A class has a string form of its own, for example by {@code @JsonValue}. Its code may not
   *       read every string that it writes.
   *   <li>Jackson creates objects of a class with a factory method, with one of several
   *       constructors, or with a converter. That code may refuse an object that was created
   *       otherwise.
   * </ul>
   */
  boolean hasOpenTypes() {
    return hasOpenTypes;
  }

  /**
   * Checks one place in the event. A preset may differ between places with the same type.
   *
   * @param preset the deserializer of the property or container; {@code null} for that of the type
   * @param presetIds likewise, the reader of the type ids that tell subclasses apart
   * @param path the path from the event to this place
   */
  private void checkType(
      JavaType type,
      @Nullable JsonDeserializer<?> preset,
      @Nullable TypeDeserializer presetIds,
      String path)
      throws IOException {
    JsonDeserializer<?> deserializer =
        Jackson2Values.unchecked(
            preset == null ? deserializers.findContextualValueDeserializer(type, null) : preset);
    hasOpenTypes |= !readsEveryValue(type, deserializer);
    if (type.isContainerType() || type.isReferenceType()) {
      boolean isStandardContainer =
          deserializer instanceof ContainerDeserializerBase<?>
              || deserializer instanceof ReferenceTypeDeserializer<?>;
      if (isStandardContainer && (preset != null || checked.add(type))) {
        checkContents(type, deserializer, path);
      }
      return;
    }
    TypeDeserializer ids =
        presetIds == null ? deserializers.getConfig().findTypeDeserializer(type) : presetIds;
    if (ids != null) {
      checkIds(type, ids, path);
    }
    checkClass(type, deserializer, /* hasIds= */ ids != null, path);
  }

  private void checkClass(
      JavaType type, JsonDeserializer<?> deserializer, boolean hasIds, String path)
      throws IOException {
    if (deserializer instanceof UnsupportedTypeDeserializer) {
      throw refused(path, type, "Jackson reads it with a module only; add that with module(…)");
    } else if (deserializer instanceof AbstractDeserializer && !hasIds) {
      throw refused(path, type, missingModuleOr(NO_TYPE_IDS, type));
    } else if (deserializer instanceof BeanDeserializerBase
        && !hasIds
        && type.getRawClass().isSealed()
        && !type.equals(rootType)) { // The event's type determines its class.
      recordLoss(
          path,
          type,
          "it has subclasses, and all would be read as this one; annotate it with @JsonTypeInfo and"
              + " @JsonSubTypes");
    } else if (deserializer instanceof BeanDeserializerBase bean && checked.add(type)) {
      checkBean(type, bean, path);
    }
  }

  private void checkContents(JavaType type, JsonDeserializer<?> deserializer, String path)
      throws IOException {
    if (type.getKeyType() != null) {
      checkKey(type.getKeyType(), path);
    }
    JavaType content = type.getContentType();
    if (content.getValueHandler() == null) {
      JsonDeserializer<?> preset =
          deserializer instanceof ContainerDeserializerBase<?> container
              ? container.getContentDeserializer()
              : null;
      String contentPath = path + (type.isReferenceType() ? "" : "[]");
      checkType(content, preset, content.getTypeHandler(), contentPath);
    } else {
      hasOpenTypes = true; // The elements have a deserializer of their own.
    }
  }

  private void checkBean(JavaType type, BeanDeserializerBase bean, String path) throws IOException {
    JsonSerializer<?> serializer = serializers.findValueSerializer(type);
    if (!(serializer instanceof BeanSerializerBase) || type.isTypeOrSubTypeOf(Throwable.class)) {
      hasOpenTypes = true; // It is not written as a bean with properties.
      return;
    }
    ValueInstantiator creator = bean.getValueInstantiator();
    if (!creator.canCreateUsingDefault()
        && !creator.canCreateFromObjectWith()
        && !creator.canCreateUsingDelegate()) {
      throw refused(path, type, missingModuleOr(NO_CREATOR, type));
    }
    hasOpenTypes |= !createsEveryObject(type.getRawClass(), creator);
    Set<String> written = new HashSet<>();
    serializer.properties().forEachRemaining(property -> written.add(property.getName()));
    for (Iterator<SettableBeanProperty> all = bean.properties(); all.hasNext(); ) {
      SettableBeanProperty property = all.next();
      if (written.contains(property.getName())) {
        checkType(
            property.getType(),
            property.getValueDeserializer(),
            property.getValueTypeDeserializer(),
            path + "." + property.getName());
      } else if (property instanceof CreatorProperty && losesField(type.getRawClass(), property)) {
        recordLoss(
            path,
            type,
            "its '%1$s' is read and never written, as Jackson writes only %2$s; annotate the field with @JsonProperty(\"%1$s\")"
                .formatted(property.getName(), new TreeSet<>(written)));
      }
    }
  }

  /**
   * Whether a constructor's parameter stands for a field that is not written. A parameter without a
   * field may be there for events of earlier versions.
   */
  private static boolean losesField(Class<?> type, SettableBeanProperty property) {
    JsonProperty given = property.getAnnotation(JsonProperty.class);
    return !type.isAnnotationPresent(JsonIgnoreProperties.class)
        && (given == null || given.access() == JsonProperty.Access.AUTO)
        && Arrays.stream(type.getDeclaredFields())
            .filter(field -> field.getName().equals(property.getName()))
            .anyMatch(field ->
                (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                    && !field.isAnnotationPresent(JsonIgnore.class));
  }

  /** Whether Jackson passes no arguments, or uses the constructor that all objects go through. */
  private static boolean createsEveryObject(Class<?> type, ValueInstantiator creator) {
    AnnotatedWithParams used = creator.getWithArgsCreator();
    if (used == null) {
      return creator.getDelegateCreator() == null;
    }
    if (!(used.getAnnotated() instanceof Constructor<?> constructor)) {
      return false;
    }
    return type.isRecord()
        ? Arrays.equals(
            constructor.getParameterTypes(),
            Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new))
        : Arrays.stream(type.getDeclaredConstructors())
            .allMatch(other -> other.equals(constructor) || other.isSynthetic());
  }

  /**
   * Whether a deserializer reads every value that Jackson writes. Others are the application's
   * code, or parse a string for which a class may have no value, such as the name of a time zone.
   */
  private static boolean readsEveryValue(JavaType type, JsonDeserializer<?> deserializer) {
    return type.isEnumType()
        ? deserializer instanceof EnumDeserializer
        : deserializer.getClass().getName().startsWith("com.fasterxml.jackson.")
            && !(deserializer instanceof FromStringDeserializer.Std)
            && !(deserializer instanceof StdDelegatingDeserializer<?>);
  }

  /** Checks that each class of a sealed type is found by the id that is written for it. */
  private void checkIds(JavaType type, TypeDeserializer ids, String path) throws IOException {
    if (!type.getRawClass().isSealed() || !hasFixedIds(ids)) {
      hasOpenTypes = true;
      return;
    }
    TypeSerializer idWriter = serializers.findTypeSerializer(type);
    boolean byName = IDS_BY_NAME.contains(ids.getTypeIdResolver().getMechanism());
    for (Class<?> subclass : concreteClasses(type.getRawClass()).toList()) {
      JavaType subtype = deserializers.constructSpecializedType(type, subclass);
      if (byName && idWriter != null) {
        String id = idWriter.getTypeIdResolver().idFromValueAndType(null, subclass);
        JavaType read = ids.getTypeIdResolver().typeFromId(deserializers, id);
        if (read == null || read.getRawClass() != subclass) {
          throw refused(
              path,
              subtype,
              "it is written as '%s', and not found by that; name it in @JsonSubTypes"
                  .formatted(id));
        }
      }
      JsonDeserializer<?> deserializer =
          deserializers.findContextualValueDeserializer(subtype, null);
      hasOpenTypes |= !readsEveryValue(subtype, deserializer);
      if (deserializer instanceof BeanDeserializerBase bean && checked.add(subtype)) {
        checkBean(subtype, bean, "%s (%s)".formatted(path, subclass.getSimpleName()));
      }
    }
  }

  /**
   * Whether each class has one id. Otherwise a property of the object may be the id, an unknown id
   * may stand for a default class, or the application's code finds the class.
   */
  private static boolean hasFixedIds(TypeDeserializer ids) {
    return ids.getTypeInclusion() != JsonTypeInfo.As.EXISTING_PROPERTY
        && ids.getDefaultImpl() == null
        && ids.getTypeIdResolver().getMechanism() != JsonTypeInfo.Id.CUSTOM;
  }

  /** Finds a key class without its own string form. Its {@code toString} could not be read back. */
  private void checkKey(JavaType type, String path) throws JsonMappingException {
    hasOpenTypes |= !type.isEnumType() && !ClassUtil.isJDKClass(type.getRawClass());
    if (serializers.findKeySerializer(type, null) instanceof StdKeySerializers.Default
        && !hasOwnToString(type.getRawClass())) {
      recordLoss(
          path,
          type,
          "as the key of a map it is written by its toString, and would not be read as it was;"
              + " annotate its value with @JsonValue");
    }
  }

  private static boolean hasOwnToString(Class<?> type) {
    try {
      Method toString = type.getMethod("toString");
      boolean isGenerated = type.isRecord() && Modifier.isFinal(toString.getModifiers());
      return type.isArray() || (toString.getDeclaringClass() != Object.class && !isGenerated);
    } catch (NoSuchMethodException e) {
      return true; // An interface does not tell.
    }
  }

  /** Jackson takes an enum for one class, also if its constants have classes of their own. */
  private static Stream<Class<?>> concreteClasses(Class<?> type) {
    if (type.isEnum()) {
      return Stream.of(type);
    }
    Class<?>[] permitted = type.getPermittedSubclasses();
    Stream<Class<?>> subclasses =
        permitted == null
            ? Stream.empty()
            : Arrays.stream(permitted).flatMap(RoundTripCheck::concreteClasses);
    return Modifier.isAbstract(type.getModifiers())
        ? subclasses
        : Stream.concat(Stream.of(type), subclasses);
  }

  private String missingModuleOr(String reason, JavaType type) {
    return LanguageModules.missing(mapper, type.getRawClass()).orElse(reason);
  }

  private static IllegalArgumentException refused(String path, JavaType type, String reason) {
    return new IllegalArgumentException(problem(path, type, reason));
  }

  private void recordLoss(String path, JavaType type, String reason) {
    if (loss == null) {
      loss = problem(path, type, reason);
    }
  }

  private static String problem(String path, JavaType type, String reason) {
    return "%s is a %s: %s".formatted(path, type.getRawClass().getName(), reason);
  }
}
