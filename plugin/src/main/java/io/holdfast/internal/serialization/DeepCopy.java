// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static io.holdfast.internal.serialization.ObjectFields.get;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Copies the mutable parts of an object: those of the {@link Application}, arrays, JSON trees, and
 * {@linkplain JdkCopies collections and some other classes of the JDK}. Immutable parts, constants
 * and the objects of libraries are shared. So an immutable object is its own copy, and so is one
 * that cannot be copied. Use an instance for one copy.
 */
@SuppressWarnings("ReferenceEquality")
public final class DeepCopy {
  /** Only linked structures are deeper, and these are meant to be shared. */
  private static final int MAX_DEPTH = 200;

  private static final Set<Class<?>> VALUES =
      Set.of(
          String.class,
          Integer.class,
          Long.class,
          Double.class,
          Boolean.class,
          BigDecimal.class,
          UUID.class);

  /** Whether a class is immutable by its declaration. This only saves time. */
  private static final ClassValue<Boolean> IS_FLAT =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return isValue(type)
              || (type.isRecord()
                  && Arrays.stream(type.getRecordComponents())
                      .allMatch(component -> isValue(component.getType())));
        }
      };

  /** The static final fields for a class: its own, inherited ones, and those of its outer class. */
  private static final ClassValue<List<Field>> CONSTANTS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          if (ObjectFields.isJdk(type)) {
            return List.of();
          }
          List<Field> constants = new ArrayList<>();
          List<Field> near = new ArrayList<>(List.of(type.getDeclaredFields()));
          if (type.getEnclosingClass() != null) {
            near.addAll(List.of(type.getEnclosingClass().getDeclaredFields()));
          }
          for (Field field : near) {
            int modifiers = field.getModifiers();
            if (Modifier.isStatic(modifiers)
                && Modifier.isFinal(modifiers)
                && type.isAssignableFrom(field.getType())
                && field.trySetAccessible()) {
              constants.add(field);
            }
          }
          Arrays.stream(type.getInterfaces()).map(this::get).forEach(constants::addAll);
          if (type.getSuperclass() != null) {
            constants.addAll(get(type.getSuperclass()));
          }
          return List.copyOf(constants);
        }
      };

  /**
   * As in Java's serialization: the canonical one of a record; otherwise one that sets no field.
   */
  private static final ClassValue<Optional<Constructor<?>>> CONSTRUCTORS =
      new ClassValue<>() {
        @Override
        protected Optional<Constructor<?>> computeValue(Class<?> type) {
          try {
            if (type.isRecord()) {
              Constructor<?> canonical =
                  type.getDeclaredConstructor(
                      ObjectFields.all(type).stream().map(Field::getType).toArray(Class<?>[]::new));
              canonical.setAccessible(true);
              return Optional.of(canonical);
            }
            Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
            return Optional.of(
                (Constructor<?>)
                    factory
                        .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                        .invoke(
                            factory.getMethod("getReflectionFactory").invoke(null),
                            type,
                            Object.class.getConstructor()));
          } catch (ReflectiveOperationException e) { // The module jdk.unsupported is missing.
            return Optional.empty();
          }
        }
      };

  private final Application application;
  private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>(4);
  private @Nullable Object copiedConstant;
  private int depth;

  public DeepCopy(Application application) {
    this.application = application;
  }

  private static boolean isValue(Class<?> type) {
    return type.isPrimitive()
        || Enum.class.isAssignableFrom(type)
        || VALUES.contains(type)
        || (!type.isArray() && type.getPackageName().equals("java.time"));
  }

  /**
   * Whether a static final field in or next to its class has the object, so that == may be used.
   */
  public static boolean isConstant(@Nullable Object value) {
    if (value == null || IS_FLAT.get(value.getClass())) {
      return false;
    }
    for (Field constant : CONSTANTS.get(value.getClass())) {
      if (get(constant, value) == value) {
        return true;
      }
    }
    return false;
  }

  /** A copy of the object. */
  @SuppressWarnings({"unchecked", "NullAway"}) // It has the same type, and is null only for null.
  public <T> T of(T value) {
    try {
      return (T) copy(value);
    } catch (ReflectiveOperationException | RuntimeException cannotBeCopied) {
      return value;
    }
  }

  /** A copy of the object, even if it is a constant. */
  public <T> T evenOfConstant(T value) {
    copiedConstant = value;
    return of(value);
  }

  private @Nullable Object copy(@Nullable Object value) throws ReflectiveOperationException {
    if (value == null || IS_FLAT.get(value.getClass())) {
      return value;
    }
    Object copy = copies.get(value);
    if (copy == null) {
      if (++depth > MAX_DEPTH) {
        throw new IllegalStateException("it is nested too deeply");
      }
      copy = isConstant(value) && value != copiedConstant ? value : create(value);
      copies.put(value, copy);
      depth--;
    }
    return copy;
  }

  private Object create(Object value) throws ReflectiveOperationException {
    Class<?> type = value.getClass();
    if (type.isArray()) {
      return copyArray(value);
    } else if (value instanceof JsonNode tree) {
      return tree.deepCopy();
    } else if (ObjectFields.isJdk(type)) {
      return copyOfJdk(value);
    } else if (!application.has(type)) {
      return value;
    } else if (type.isRecord()) {
      return copyRecord(value);
    }
    Class<?> base = type;
    while (!ObjectFields.isJdk(base)) {
      base = base.getSuperclass();
    }
    if (base == Object.class || Modifier.isAbstract(base.getModifiers())) {
      return copyFields(value, CONSTRUCTORS.get(type).orElseThrow().newInstance(), true);
    }
    Object clone = Cloneable.class.isAssignableFrom(base) ? copyOfJdk(value) : value;
    return clone == value ? value : copyFields(value, clone, false);
  }

  private Object copyArray(Object array) throws ReflectiveOperationException {
    int length = Array.getLength(array);
    Object copy = Array.newInstance(array.getClass().getComponentType(), length);
    copies.put(array, copy);
    if (array instanceof Object[] elements) {
      for (int i = 0; i < length; i++) {
        Array.set(copy, i, copy(elements[i]));
      }
    } else {
      System.arraycopy(array, 0, copy, 0, length);
    }
    return length == 0 ? array : copy;
  }

  private Object copyRecord(Object value) throws ReflectiveOperationException {
    List<Field> fields = ObjectFields.all(value.getClass());
    @Nullable Object[] arguments = new Object[fields.size()];
    boolean isShared = true;
    for (int i = 0; i < arguments.length; i++) {
      Object argument = get(fields.get(i), value);
      arguments[i] = copy(argument);
      isShared &= arguments[i] == argument;
    }
    if (isShared) {
      return value;
    }
    Object copy = CONSTRUCTORS.get(value.getClass()).orElseThrow().newInstance(arguments);
    for (int i = 0; i < arguments.length; i++) {
      Object kept = get(fields.get(i), copy);
      if (kept != null && IS_FLAT.get(kept.getClass()) && !kept.equals(arguments[i])) {
        return value; // The constructor converts its arguments, and has done so once more.
      }
    }
    return copy;
  }

  /**
   * @param mayShare whether the object is its own copy if its fields are final and immutable
   */
  private Object copyFields(Object value, Object copy, boolean mayShare)
      throws ReflectiveOperationException {
    copies.put(value, copy);
    List<Field> fields = ObjectFields.all(value.getClass());
    boolean isShared = mayShare;
    for (Field field : fields) {
      Object content = get(field, value);
      // The outer object of an inner class may be anything, such as the decider.
      Object copied = field.isSynthetic() ? copies.getOrDefault(content, content) : copy(content);
      field.set(copy, copied);
      isShared &= copied == content && Modifier.isFinal(field.getModifiers());
    }
    for (Field field : fields) {
      Object view = get(field, value);
      if (Modifier.isFinal(field.getModifiers()) && view != null && JdkCopies.isView(view)) {
        followView(value, copy, field, view);
      }
    }
    return isShared ? value : copy;
  }

  /** A view of another field must show the copy of that field. It does not tell which one. */
  private static void followView(Object value, Object copy, Field viewField, Object view)
      throws IllegalAccessException {
    for (Field field : ObjectFields.all(value.getClass())) {
      Object shown = get(field, copy);
      if (field.equals(viewField)) {
        return;
      } else if (shown != null && !JdkCopies.isReadOnly(shown) && view.equals(get(field, value))) {
        viewField.set(copy, JdkCopies.readOnly(shown));
      }
    }
  }

  @SuppressWarnings("unchecked") // The copies of elements have the types of the elements.
  private Object copyOfJdk(Object value) throws ReflectiveOperationException {
    if (value instanceof Optional<?> optional) {
      Object content = copy(optional.orElse(null));
      return content == optional.orElse(null) ? value : Optional.ofNullable(content);
    } else if (value instanceof AtomicReference<?> reference) {
      return new AtomicReference<>(copy(reference.get()));
    } else if (!(value instanceof Collection<?> || value instanceof Map<?, ?>)) {
      return JdkCopies.ofScalar(value);
    }
    boolean isReadOnly = JdkCopies.isReadOnly(value);
    Object copy = isReadOnly ? value : JdkCopies.modifiable(value);
    copies.put(value, copy);
    List<@Nullable Object> contents = new ArrayList<>();
    if (value instanceof Map<?, ?> map) {
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        contents.add(entry.getKey());
        contents.add(entry.getValue());
      }
    } else {
      contents.addAll((Collection<?>) value);
    }
    boolean areShared = true;
    for (int i = 0; i < contents.size(); i++) {
      Object copied = copy(contents.get(i));
      areShared &= contents.set(i, copied) == copied;
    }
    if (areShared) {
      return copy;
    }
    Object filled = isReadOnly ? JdkCopies.modifiable(value) : copy;
    if (filled instanceof Map<?, ?> map) {
      map.clear();
      for (int i = 0; i < contents.size(); i += 2) {
        ((Map<@Nullable Object, @Nullable Object>) map).put(contents.get(i), contents.get(i + 1));
      }
    } else {
      ((Collection<?>) filled).clear();
      ((Collection<@Nullable Object>) filled).addAll(contents);
    }
    return isReadOnly ? JdkCopies.readOnly(filled) : filled;
  }
}
