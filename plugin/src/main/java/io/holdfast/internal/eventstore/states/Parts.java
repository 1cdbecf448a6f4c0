// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.states;

import com.fasterxml.jackson.databind.node.ContainerNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ValueNode;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.internal.serialization.ObjectFields;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes single objects apart by reflection, so that an {@link Imprint} can restore or copy a
 * decider's state. The parts of an object are its fields, followed by its {@link JdkParts}. A
 * value, such as a string, is immutable and never taken apart. A copy is made with {@link #blank}
 * and {@link #fill}, or with {@link #construct} if it is a record or read-only.
 *
 * <p>An instance serves one decider. It says which objects may be taken apart ({@link #knows}), and
 * warns once about each class that cannot be copied, or that is changed in place.
 */
@SuppressWarnings("ReferenceEquality")
record Parts(Class<?> decider, Class<?> eventType) {
  static final String REMEDY = "declare StatePolicy.immutable() or StatePolicy.copiedBy(...)";

  private static final Logger LOG = LoggerFactory.getLogger(StatePolicy.class);
  private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

  private static final List<Class<?>> SCALARS =
      List.of(
          String.class,
          Boolean.class,
          Character.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class,
          BigDecimal.class,
          BigInteger.class,
          UUID.class,
          URI.class,
          Locale.class,
          Currency.class,
          OptionalInt.class,
          OptionalLong.class,
          OptionalDouble.class,
          Enum.class,
          ValueNode.class,
          JsonNodeFactory.class,
          Outer.class,
          ByteString.class);

  private static final ClassValue<Boolean> IS_VALUE =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return isScalar(type)
              || (type.isRecord()
                  && Stream.of(type.getRecordComponents())
                      .allMatch(part -> isScalar(part.getType())));
        }
      };

  /** As in Java's serialization: a record's canonical constructor, or one that sets no field. */
  private static final ClassValue<Constructor<?>> CONSTRUCTORS =
      new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> type) {
          try {
            if (type.isRecord()) {
              Constructor<?> canonical =
                  type.getDeclaredConstructor(
                      ObjectFields.all(type).stream().map(Field::getType).toArray(Class<?>[]::new));
              canonical.setAccessible(true);
              return canonical;
            }
            Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
            Object instance = factory.getMethod("getReflectionFactory").invoke(null);
            return (Constructor<?>)
                factory
                    .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                    .invoke(instance, type, Object.class.getConstructor());
          } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the module jdk.unsupported is missing", e);
          }
        }
      };

  /** The outer object of an inner class. It is not inspected, because it may be the decider. */
  record Outer(@Nullable Object object) {}

  private static boolean isScalar(Class<?> type) {
    return type.isPrimitive()
        || SCALARS.stream().anyMatch(scalar -> scalar.isAssignableFrom(type))
        || (!type.isArray() && type.getPackageName().equals("java.time"));
  }

  /** A value is a scalar, a record of scalars, or a plain {@code Object}, which has no data. */
  static boolean isValue(Object object) {
    return IS_VALUE.get(object.getClass()) || object.getClass() == Object.class;
  }

  /** Whether an object may be taken apart. A library's object may lead to threads or sockets. */
  boolean knows(Object object) {
    Class<?> type = object.getClass();
    if (type.isArray() || ObjectFields.isJdk(type)) {
      return JdkParts.has(object);
    }
    boolean isOfApplication = sharesRoot(type, decider) || sharesRoot(type, eventType);
    boolean isJsonTree = object instanceof ContainerNode<?>;
    boolean isData = isOfApplication || type.isRecord() || isJsonTree;
    boolean isResource = object instanceof AutoCloseable || object instanceof Executor;
    boolean isOpen = type.getModule().isOpen(type.getPackageName(), Parts.class.getModule());
    if (!isData || isResource || type.isHidden() || !isOpen) {
      return false;
    }
    // Data that is inherited from the JDK, as from ArrayList, can only be copied by a clone.
    return ObjectFields.hasOnlyOwnFields(type)
        || (JdkParts.has(object) && object instanceof Cloneable);
  }

  /** Whether packages agree in their first two names ({@code com.example}), or in an only one. */
  private static boolean sharesRoot(Class<?> type, Class<?> known) {
    return root(type).startsWith(root(known)) || root(known).startsWith(root(type));
  }

  private static String root(Class<?> type) {
    String name = type.getPackageName() + ".";
    int secondDot = name.indexOf('.', name.indexOf('.') + 1);
    return secondDot < 0 ? name : name.substring(0, secondDot + 1);
  }

  void report(Class<?> uncopyable) {
    if (REPORTED.add(decider.getName() + " " + uncopyable.getName())) {
      LOG.warn(
          "A state of {} has a {}, which cannot be copied. Callers share it with later commands, and the stream is read again after each conflict; {}",
          decider.getName(),
          uncopyable.getName(),
          REMEDY);
    }
  }

  private String changeKey(Class<?> state) {
    return decider.getName() + " changes " + state.getName();
  }

  boolean hasReportedChange(Class<?> state) {
    return REPORTED.contains(changeKey(state));
  }

  void reportChange(Class<?> state) {
    if (REPORTED.add(changeKey(state))) {
      LOG.warn(
          "A state of {}, a {}, was changed in place. That is safe only if no other stream or thread shares the changed objects, which cannot be checked; return a new state, or declare StatePolicy.copiedBy(...)",
          decider.getName(),
          state.getName());
    }
  }

  static boolean isMutable(Object object) {
    return JdkParts.has(object)
        ? !JdkParts.isReadOnly(object)
        : ObjectFields.all(object.getClass()).stream()
            .anyMatch(field -> !Modifier.isFinal(field.getModifiers()));
  }

  static List<?> of(Object object) {
    List<@Nullable Object> parts = new ArrayList<>();
    for (Field field : ObjectFields.all(object.getClass())) {
      Object part = ObjectFields.get(field, object);
      boolean isOuter = field.isSynthetic(); // The compiler adds such fields to an inner class.
      parts.add(isOuter ? new Outer(part) : part);
    }
    if (JdkParts.has(object)) {
      parts.addAll(JdkParts.of(object));
    }
    return parts;
  }

  static boolean areSame(List<?> parts, List<?> others) {
    return parts.size() == others.size()
        && IntStream.range(0, parts.size()).allMatch(i -> isSame(parts.get(i), others.get(i)));
  }

  /** Uses equals only for scalars, which a read may box anew. A record may have its own equals. */
  private static boolean isSame(@Nullable Object part, @Nullable Object other) {
    return part == other || (part != null && isScalar(part.getClass()) && part.equals(other));
  }

  /** An object of the same kind to {@link #fill}; {@code null} if it needs {@link #construct}. */
  static @Nullable Object blank(Object like) throws ReflectiveOperationException {
    if (JdkParts.has(like)) {
      return JdkParts.isReadOnly(like) ? null : JdkParts.blank(like);
    }
    return like instanceof Record ? null : CONSTRUCTORS.get(like.getClass()).newInstance();
  }

  static void fill(Object object, List<?> parts) {
    List<Field> fields = ObjectFields.all(object.getClass());
    if (JdkParts.has(object)) {
      JdkParts.fill(object, parts.subList(fields.size(), parts.size()));
    }
    for (int i = 0; i < fields.size(); i++) {
      Object part = parts.get(i) instanceof Outer outer ? outer.object() : parts.get(i);
      try {
        fields.get(i).set(object, part);
      } catch (IllegalAccessException e) {
        throw new IllegalStateException("the field was made accessible", e);
      }
    }
  }

  /** Copies an object that cannot be filled: an Optional, a read-only container, or a record. */
  static Object construct(Object like, List<?> parts) throws ReflectiveOperationException {
    if (like instanceof Optional<?>) {
      return Optional.ofNullable(parts.get(0));
    } else if (JdkParts.has(like)) {
      Object collection = JdkParts.blank(like);
      JdkParts.fill(collection, parts);
      return JdkParts.readOnly(collection);
    }
    return newRecord(like, parts);
  }

  private static Object newRecord(Object like, List<?> parts) throws ReflectiveOperationException {
    Object record = CONSTRUCTORS.get(like.getClass()).newInstance(parts.toArray());
    List<?> kept = of(record); // It is no copy if its constructor has changed a value.
    for (int i = 0; i < kept.size(); i++) {
      Object part = kept.get(i);
      if (part != null && isValue(part) && !part.equals(parts.get(i))) {
        throw new InstantiationException("the constructor converts its arguments");
      }
    }
    return record;
  }
}
