// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static io.holdfast.internal.serialization.StoredJson.MAX_METADATA_NESTING;
import static java.util.Objects.requireNonNull;

import io.holdfast.internal.serialization.NegativeZeros;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Metadata of an event: its cause, its conversation, its user, and any further entries.
 *
 * <p>Entries have the types that JSON has: strings, Java's own numbers, booleans, {@code null},
 * lists, and maps with string keys, nested at most 500 levels deep. All strings must be valid
 * Unicode: an append is rejected if a string contains half of a surrogate pair. Immutable.
 *
 * <p>JSON does not keep the class of a number. So {@link #entries} converts numbers before they are
 * stored: whole numbers to {@link Integer}, or to {@link Long} or {@link BigInteger} if they are
 * larger, and all others but -0.0 to {@link BigDecimal}. An event is then read as it was appended.
 *
 * @param causationId the id of the event or command that caused this event
 * @param correlationId the id that all events of one conversation share
 * @param userId the id of the user who caused the event
 * @param entries further entries, in the order given. The names {@code causationId}, {@code
 *     correlationId} and {@code userId} are reserved
 */
public record EventMetadata(
    @Nullable String causationId,
    @Nullable String correlationId,
    @Nullable String userId,
    Map<String, @Nullable Object> entries) {

  public static final String CAUSATION_ID = "causationId";
  public static final String CORRELATION_ID = "correlationId";
  public static final String USER_ID = "userId";

  /**
   * Reads add this entry to a {@linkplain StreamDomainEvent#isRedacted redacted} event, with its
   * subject as the value.
   */
  public static final String REDACTED = "holdfastredacted";

  private static final Set<String> TAKEN = Set.of(CAUSATION_ID, CORRELATION_ID, USER_ID);
  private static final Set<Class<?>> NUMBERS =
      Set.of(
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          BigInteger.class,
          Float.class,
          Double.class,
          BigDecimal.class);

  private static final EventMetadata EMPTY = new EventMetadata(null, null, null, Map.of());

  /**
   * @throws IllegalArgumentException if an entry has a reserved name, or a value that JSON cannot
   *     represent
   */
  public EventMetadata {
    requireNonNull(entries, "entries");
    for (String name : entries.keySet()) {
      if (TAKEN.contains(requireNonNull(name, "entries: the name of one"))) {
        throw new IllegalArgumentException(
            "metadata entry '%s' has a name of its own in EventMetadata; set it there"
                .formatted(name));
      }
    }
    entries = entries.isEmpty() ? Collections.emptyMap() : copyOf("", entries, 0);
  }

  private static Map<String, @Nullable Object> copyOf(String path, Map<?, ?> map, int depth) {
    Map<String, @Nullable Object> copy = new LinkedHashMap<>();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      if (!(entry.getKey() instanceof String name)) {
        throw new IllegalArgumentException(
            "metadata entry '%s' has the key '%s', which is no string"
                .formatted(path, entry.getKey()));
      }
      copy.put(
          name, copyOf(path.isEmpty() ? name : path + "." + name, entry.getValue(), depth + 1));
    }
    return Collections.unmodifiableMap(copy);
  }

  private static @Nullable Object copyOf(String path, @Nullable Object value, int depth) {
    if (depth > MAX_METADATA_NESTING && (value instanceof Map || value instanceof List)) {
      throw new IllegalArgumentException(
          "metadata entry '%s…' is nested more than %s levels deep"
              .formatted(path.substring(0, Math.min(path.length(), 40)), MAX_METADATA_NESTING));
    }
    if (value instanceof Map<?, ?> map) {
      return copyOf(path, map, depth);
    } else if (value instanceof List<?> list) {
      List<@Nullable Object> copy = new ArrayList<>();
      for (Object element : list) {
        copy.add(copyOf(path, element, depth + 1));
      }
      return Collections.unmodifiableList(copy);
    } else if (value instanceof Number number
        && !Double.isFinite(number.doubleValue())
        && (number instanceof Double || number instanceof Float)) {
      throw new IllegalArgumentException(
          "metadata entry '%s' is %s, which JSON cannot say".formatted(path, number));
    } else if (value == null || value instanceof String || value instanceof Boolean) {
      return value;
    } else if (value instanceof Number number && NUMBERS.contains(value.getClass())) {
      return asRead(number);
    }
    throw new IllegalArgumentException(
        "metadata entry '%s' is a %s; entries are strings, numbers, booleans, null, lists and maps"
            .formatted(path, value.getClass().getName()));
  }

  private static Number asRead(Number number) {
    if (NegativeZeros.is(number)) {
      return -0.0;
    }
    BigDecimal decimal =
        number instanceof BigInteger whole
            ? new BigDecimal(whole)
            : number instanceof BigDecimal known ? known : new BigDecimal(number.toString());
    if (decimal.scale() != 0) { // It is written with a point or an exponent.
      return decimal;
    }
    BigInteger whole = decimal.unscaledValue();
    if (whole.bitLength() < Integer.SIZE) {
      return whole.intValue();
    }
    return whole.bitLength() < Long.SIZE ? (Number) whole.longValue() : whole;
  }

  /** Metadata without any value. */
  public static EventMetadata empty() {
    return EMPTY;
  }

  /**
   * Metadata for an event that another event caused. Both belong to the same conversation.
   *
   * @return metadata with the event's id as {@code causationId} and its {@code correlationId} as
   *     {@code correlationId}. If the event has no {@code correlationId}, the conversation begins
   *     with it, and its id is used. Nothing else is set
   */
  public static EventMetadata causedBy(StreamDomainEvent<?> event) {
    String conversation = event.metadata().correlationId();
    return EMPTY
        .withCausationId(event.id())
        .withCorrelationId(conversation == null ? event.id() : conversation);
  }

  public EventMetadata withCausationId(@Nullable String id) {
    return new EventMetadata(id, correlationId, userId, entries);
  }

  public EventMetadata withCorrelationId(@Nullable String id) {
    return new EventMetadata(causationId, id, userId, entries);
  }

  public EventMetadata withUserId(@Nullable String id) {
    return new EventMetadata(causationId, correlationId, id, entries);
  }

  /** This metadata with an entry added or replaced. */
  public EventMetadata with(String name, @Nullable Object value) {
    requireNonNull(name, "name");
    Map<String, @Nullable Object> more = new LinkedHashMap<>(entries);
    more.put(name, value);
    return new EventMetadata(causationId, correlationId, userId, more);
  }

  /** Whether nothing is set. */
  public boolean isEmpty() {
    return equals(EMPTY);
  }
}
