// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static io.holdfast.internal.serialization.ObjectFields.plainName;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedConstructor;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import io.holdfast.internal.serialization.ObjectFields;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Finds values that a payload would lose because Jackson does not write their fields, such as a
 * private field without a getter. Such a field is hidden, and an object that has one is its owner.
 * Thread-safe.
 *
 * <p>A hidden field is not always a loss: a constructor may compute it from the others. So {@link
 * #modifySerializer} only records the hidden fields of each class that Jackson meets. For each
 * payload, {@link #lostField} then compares them with those of a copy that was read from the JSON.
 */
final class HiddenFields extends BeanSerializerModifier {
  private static final long serialVersionUID = 1L;

  /**
   * @param wanted the fields that the class does not declare as ignored
   * @param hidden those of them that no property stands for
   */
  private record Bean(List<Field> wanted, List<HiddenField> hidden) {}

  private final ObjectMapper mapper;

  /** The classes that the mapper writes as beans. */
  private final Map<Class<?>, Bean> beans = new ConcurrentHashMap<>();

  private volatile boolean hasFoundAny;

  private HiddenFields(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** Watches which classes a mapper writes from now on. Its JSON stays the same. */
  static HiddenFields of(ObjectMapper mapper) {
    HiddenFields fields = new HiddenFields(mapper);
    mapper.setSerializerFactory(mapper.getSerializerFactory().withSerializerModifier(fields));
    return fields;
  }

  @Override
  public JsonSerializer<?> modifySerializer(
      SerializationConfig config, BeanDescription description, JsonSerializer<?> serializer) {
    if (serializer instanceof BeanSerializerBase) {
      Set<String> written = new HashSet<>();
      description.findProperties().stream()
          .filter(BeanPropertyDefinition::couldSerialize)
          .forEach(property -> written.add(property.getInternalName()));
      List<Field> wanted = wantedFields(config, description, written);
      List<HiddenField> hidden = new ArrayList<>();
      for (Field field : wanted) {
        // A property stands for one field, so a superclass's field of the same name is hidden.
        if (!written.remove(field.getName())) {
          hidden.add(HiddenField.of(field, description.getBeanClass()));
        }
      }
      beans.put(description.getBeanClass(), new Bean(wanted, List.copyOf(hidden)));
      if (!hidden.isEmpty()) {
        hasFoundAny = true;
      }
    }
    return serializer;
  }

  private static List<Field> wantedFields(
      SerializationConfig config, BeanDescription bean, Set<String> written) {
    Set<String> ignored = ignoredNames(config, bean);
    Predicate<Field> isIgnored =
        field -> ignored.contains(plainName(field.getName())) || isExcluded(config, bean, field);
    return ObjectFields.data(bean.getBeanClass()).stream()
        .filter(field -> written.contains(field.getName()) || !isIgnored.test(field))
        .toList();
  }

  /** Whether the class includes only other properties, or the field's type is never written. */
  private static boolean isExcluded(SerializationConfig config, BeanDescription bean, Field field) {
    JsonIncludeProperties.Value only =
        config.getDefaultPropertyInclusions(bean.getBeanClass(), bean.getClassInfo());
    AnnotatedClass type = config.introspectClassAnnotations(field.getType()).getClassInfo();
    Set<String> included = only == null ? null : only.getIncluded();
    return (included != null && !included.contains(field.getName()))
        || Boolean.TRUE.equals(config.getAnnotationIntrospector().isIgnorableType(type))
        || Boolean.TRUE.equals(config.getConfigOverride(field.getType()).getIsIgnoredType());
  }

  /** The names that annotations keep from being written; "plain" drops case and separators. */
  private static Set<String> ignoredNames(SerializationConfig config, BeanDescription bean) {
    AnnotationIntrospector annotations = config.getAnnotationIntrospector();
    AnnotatedClass type = bean.getClassInfo();
    Set<String> names = new HashSet<>();
    JsonIgnoreProperties.Value listed = config.getDefaultPropertyIgnorals(type.getRawType(), type);
    if (listed != null) {
      listed.getIgnored().forEach(name -> names.add(plainName(name)));
    }
    for (AnnotatedMember member : membersOf(type)) {
      AnnotationIntrospector.ReferenceProperty reference = annotations.findReferenceType(member);
      if (annotations.hasIgnoreMarker(member)
          || annotations.findPropertyAccess(member) == JsonProperty.Access.WRITE_ONLY
          || annotations.findInjectableValue(member) != null
          || (reference != null && reference.isBackReference())) {
        // Its field may be named like the member, like x for getX(), or as an annotation says.
        PropertyName given = annotations.findNameForDeserialization(member);
        names.add(plainName(member.getName()));
        names.add(plainName(member.getName().replaceFirst("^(get|set|is)(?=\\p{Lu})", "")));
        names.add(given == null ? "" : plainName(given.getSimpleName()));
      }
    }
    return names;
  }

  private static List<AnnotatedMember> membersOf(AnnotatedClass type) {
    List<AnnotatedMember> members = new ArrayList<>();
    type.fields().forEach(members::add);
    type.memberMethods().forEach(members::add);
    for (AnnotatedConstructor constructor : type.getConstructors()) {
      for (int i = 0; i < constructor.getParameterCount(); i++) {
        members.add(constructor.getParameter(i));
      }
    }
    return members;
  }

  /** The objects with hidden fields in a payload. */
  List<Object> owners(Object payload) {
    if (!hasFoundAny) {
      return List.of();
    }
    return ObjectFields.reachable(payload, type -> bean(type).wanted()).stream()
        .filter(object -> !in(object).isEmpty())
        .toList();
  }

  private List<HiddenField> in(Object owner) {
    return bean(owner.getClass()).hidden();
  }

  boolean hasAccessor(Object owner) {
    return in(owner).stream().anyMatch(field -> field.accessor() != null); // such as cents()
  }

  private Bean bean(Class<?> type) {
    return beans.getOrDefault(type, new Bean(List.of(), List.of()));
  }

  /**
   * A field whose value is lost; empty if any of the copies has all values of the owner.
   *
   * @param copies the {@link #owners} in the payload that was read back from the JSON
   * @param likelyIndex the index of the owner's copy, unless a set has changed its order
   */
  Optional<Field> lostField(Object owner, List<Object> copies, int likelyIndex) {
    Optional<Field> lost = Optional.empty();
    for (int i = 0; i < copies.size(); i++) {
      Object copy = copies.get((likelyIndex + i) % copies.size());
      if (copy.getClass() == owner.getClass()) {
        Optional<Field> differing = differingField(owner, copy);
        if (differing.isEmpty()) {
          return differing;
        }
        lost = lost.or(() -> differing);
      }
    }
    return lost.or(() -> lostInOwnCopy(owner));
  }

  /** For an owner without a copy of its class: declared as {@code Object}, it is read as a map. */
  private Optional<Field> lostInOwnCopy(Object owner) {
    try {
      return differingField(
          owner, mapper.readValue(mapper.writeValueAsString(owner), owner.getClass()));
    } catch (IOException isNeverRead) {
      return Optional.empty();
    }
  }

  private Optional<Field> differingField(Object owner, Object copy) {
    return in(owner).stream()
        .filter(field -> field.isLost(owner, copy, this::fieldsToCompare))
        .map(HiddenField::field)
        .findFirst();
  }

  private List<Field> fieldsToCompare(Class<?> type) {
    return beans.containsKey(type) ? bean(type).wanted() : ObjectFields.data(type);
  }
}
