// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.search;

import static io.holdfast.internal.search.compat.RawMemory.offset;

import io.holdfast.internal.search.compat.RawMemory;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Where the objects of one class keep what can change, for the {@link UndoLog}. It gives offsets in
 * memory, because reflection is too slow to gain anything over repeating the steps.
 */
final class ObjectLayout {
  private static final long FIRST_ELEMENT = RawMemory.arrayBaseOffset(Object[].class);
  private static final long ELEMENT_BYTES = RawMemory.arrayIndexScale(Object[].class);

  /** These never change, except for caches. */
  private static final Set<Class<?>> VALUES =
      Set.of(String.class, UUID.class, Duration.class, Instant.class, Class.class);

  private static final ClassValue<ObjectLayout> ALL =
      new ClassValue<>() {
        @Override
        protected ObjectLayout computeValue(Class<?> type) {
          return new ObjectLayout(type);
        }
      };

  private final Class<?> type;
  private final long[] references;
  private final long[] words;
  private final List<UnaryOperator<@Nullable Object>> finalReferences = new ArrayList<>();

  private ObjectLayout(Class<?> type) {
    this.type = type;
    LongStream.Builder references = LongStream.builder();
    LongStream.Builder words = LongStream.builder();
    for (Field field : instanceFields(type)) {
      Class<?> held = field.getType();
      if (Modifier.isFinal(field.getModifiers())) {
        if (!isValue(held)) {
          finalReferences.add(reader(field));
        }
      } else if (held.isPrimitive()) {
        cover(offset(field), RawMemory.arrayIndexScale(held.arrayType()), words);
      } else {
        references.add(offset(field));
      }
    }
    this.references = references.build().toArray();
    this.words = words.build().distinct().toArray();
  }

  static ObjectLayout of(Object object) {
    return ALL.get(object.getClass());
  }

  /** Whether nothing can change in such an object, or behind it. */
  boolean isConstant() {
    return !type.isArray() && references.length + words.length + finalReferences.size() == 0;
  }

  /** The offsets of the references that can change. */
  void forEachReference(Object object, LongConsumer action) {
    for (long offset : references) {
      action.accept(offset);
    }
    if (object instanceof Object[] elements) {
      for (long i = 0; i < elements.length; i++) {
        action.accept(FIRST_ELEMENT + i * ELEMENT_BYTES);
      }
    }
  }

  /** The offsets of the aligned words of four bytes that hold the primitives that can change. */
  void forEachWord(Object object, LongConsumer action) {
    for (long offset : words) {
      action.accept(offset);
    }
    if (type.isArray() && type.componentType().isPrimitive()) {
      long bytes = (long) Array.getLength(object) * RawMemory.arrayIndexScale(type);
      cover(RawMemory.arrayBaseOffset(type), bytes, action);
    }
  }

  void forEachFinalReference(Object object, Consumer<@Nullable Object> action) {
    for (UnaryOperator<@Nullable Object> reader : finalReferences) {
      action.accept(reader.apply(object));
    }
  }

  private static void cover(long offset, long bytes, LongConsumer words) {
    for (long word = offset & -Integer.BYTES; word < offset + bytes; word += Integer.BYTES) {
      words.accept(word);
    }
  }

  private static boolean isValue(Class<?> type) {
    return type.isPrimitive() || Enum.class.isAssignableFrom(type) || VALUES.contains(type);
  }

  /** Without those of {@link Throwable}, whose stack trace belongs to the JVM. */
  private static List<Field> instanceFields(@Nullable Class<?> type) {
    if (type == null || type == Throwable.class || isValue(type)) {
      return new ArrayList<>();
    }
    List<Field> fields = instanceFields(type.getSuperclass());
    for (Field field : type.getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())) {
        fields.add(field);
      }
    }
    return fields;
  }

  /** The JVM tells no offsets of records and lambdas. */
  private static UnaryOperator<@Nullable Object> reader(Field field) {
    if (field.getDeclaringClass().isRecord() || field.getDeclaringClass().isHidden()) {
      field.setAccessible(true);
      return owner -> read(field, owner);
    }
    long offset = offset(field);
    return owner -> RawMemory.getObject(owner, offset);
  }

  private static @Nullable Object read(Field field, @Nullable Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
