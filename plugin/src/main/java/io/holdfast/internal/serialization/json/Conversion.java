// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import static java.time.temporal.ChronoField.INSTANT_SECONDS;
import static java.util.Map.entry;

import io.holdfast.internal.serialization.ObjectFields;
import io.holdfast.serialization.SerializationException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Date;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Says which stored values Jackson would change when it reads them as a class, such as 12.99 as a
 * {@code long}. Its own settings cannot do that: {@code ACCEPT_FLOAT_AS_INT} would also refuse
 * 12.0, {@code FAIL_ON_NULL_FOR_PRIMITIVES} also an added field, and strict times also most
 * patterns of {@code @JsonFormat}.
 */
public record Conversion(Class<?> type, Target target) {
  /** The kinds of JSON's values that a conversion can change. */
  public enum Token {
    INTEGER,
    FRACTION,
    STRING,
    NULL
  }

  /** The classes that hold only some of JSON's values. */
  public enum Target {
    BYTE,
    INTEGER,
    BIG_INTEGER,
    FLOAT,
    DOUBLE,
    BOOLEAN,
    DAY,
    TIME_OF_DAY,
    INSTANT,
    MILLISECONDS
  }

  private static final Map<Class<?>, Target> TARGETS =
      Map.ofEntries(
          entry(byte.class, Target.BYTE),
          entry(Byte.class, Target.BYTE),
          entry(short.class, Target.INTEGER),
          entry(Short.class, Target.INTEGER),
          entry(int.class, Target.INTEGER),
          entry(Integer.class, Target.INTEGER),
          entry(OptionalInt.class, Target.INTEGER),
          entry(AtomicInteger.class, Target.INTEGER),
          entry(long.class, Target.INTEGER),
          entry(Long.class, Target.INTEGER),
          entry(OptionalLong.class, Target.INTEGER),
          entry(AtomicLong.class, Target.INTEGER),
          entry(BigInteger.class, Target.BIG_INTEGER),
          entry(float.class, Target.FLOAT),
          entry(Float.class, Target.FLOAT),
          entry(double.class, Target.DOUBLE),
          entry(Double.class, Target.DOUBLE),
          entry(OptionalDouble.class, Target.DOUBLE),
          entry(boolean.class, Target.BOOLEAN),
          entry(Boolean.class, Target.BOOLEAN),
          entry(LocalDate.class, Target.DAY),
          entry(LocalTime.class, Target.TIME_OF_DAY),
          entry(Instant.class, Target.INSTANT),
          entry(OffsetDateTime.class, Target.INSTANT),
          entry(ZonedDateTime.class, Target.INSTANT),
          entry(Date.class, Target.MILLISECONDS),
          entry(Timestamp.class, Target.MILLISECONDS),
          entry(Calendar.class, Target.MILLISECONDS));

  private static final Pattern WHOLE = Pattern.compile("0|-?[1-9]\\d*");
  private static final Pattern AFTER_MIDNIGHT =
      Pattern.compile("-\\d\\dT(?!00:00(:00(\\.0+)?)?Z?$)");
  private static final Pattern WITH_DAY = Pattern.compile("-\\d\\dT");

  /** Leaves out .000123, because a {@code Date}'s pattern SSSSSS writes 123 ms in that way. */
  private static final Pattern BELOW_MILLISECONDS =
      Pattern.compile(":\\d\\d\\.(?!000)\\d{3}(?!0+\\D)\\d{3,6}[Z+-]");

  /** Milliseconds since 1973 give a later year if they are taken for seconds. */
  private static final long MAX_SECONDS = 100_000_000_000L;

  /** A number such as 20260101 is later than the year 9999 if it is taken for days since 1970. */
  private static final long MAX_DAYS = 3_000_000;

  private static final int FLOAT_DIGITS = 6;
  private static final int DOUBLE_DIGITS = 15;

  /** The conversion to a class, or to the elements of an array of primitives; empty if exact. */
  public static Optional<Conversion> to(Class<?> type) {
    boolean hasNumbers = type.isArray() && type.componentType().isPrimitive();
    Class<?> single = hasNumbers && type != byte[].class ? type.componentType() : type;
    return Optional.ofNullable(TARGETS.get(single)).map(target -> new Conversion(single, target));
  }

  /** Whether a value must pass {@link #keeps}. Jackson refuses an integer that overflows. */
  public boolean mayChange(Token token) {
    return switch (target) {
      case INTEGER, BIG_INTEGER -> token != Token.INTEGER;
      case INSTANT -> false;
      default -> true;
    };
  }

  /** Whether a stored integer has become a time thousands of years away, by a wrong unit. */
  public static boolean hasWrongUnit(@Nullable Object read) {
    return switch (read) {
      case LocalDate day -> Math.abs(day.toEpochDay()) >= MAX_DAYS;
      case Temporal time when time.isSupported(INSTANT_SECONDS) ->
          Math.abs(time.getLong(INSTANT_SECONDS)) >= MAX_SECONDS;
      case null, default -> false;
    };
  }

  /** The conversion of a map's keys to a class; empty if exact. */
  public static Optional<Conversion> ofKeys(Class<?> type) {
    return to(type).filter(_ -> Number.class.isAssignableFrom(type));
  }

  /** Refuses a key that this conversion changes. */
  public void requireKey(String key) {
    if (!keeps(Token.STRING, key)) {
      throw refusal(key, "a map's key");
    }
  }

  /** Whether a value is read as it is stored. It passes, too, if Jackson is going to refuse it. */
  public boolean keeps(Token token, String text) {
    if (text.equals("null") || text.isBlank()) {
      return !type.isPrimitive();
    }
    try {
      return switch (target) {
        case BYTE -> isInteger(token, text) && isExact(text, Byte.SIZE);
        case INTEGER ->
            isInteger(token, text) && (token != Token.FRACTION || isExact(text, Long.SIZE));
        case BIG_INTEGER -> isInteger(token, text);
        case FLOAT -> isShort(text, FLOAT_DIGITS) || hasAllDigits(text, Float.valueOf(text));
        case DOUBLE -> isShort(text, DOUBLE_DIGITS) || hasAllDigits(text, Double.valueOf(text));
        case BOOLEAN -> token != Token.INTEGER || text.equals("0") || text.equals("1");
        case DAY -> text.indexOf('T') < 0 || !AFTER_MIDNIGHT.matcher(text).find();
        case TIME_OF_DAY -> text.indexOf('T') < 0 || !WITH_DAY.matcher(text).find();
        case INSTANT -> true;
        case MILLISECONDS -> !BELOW_MILLISECONDS.matcher(text).find();
      };
    } catch (NumberFormatException noNumber) {
      return true;
    }
  }

  /** A string such as the postcode "01234" would lose its zero. */
  private static boolean isInteger(Token token, String text) {
    return new BigDecimal(text).stripTrailingZeros().scale() <= 0
        && (token != Token.STRING || WHOLE.matcher(text).matches());
  }

  /** Jackson converts through a {@code double}, and takes 200 for the byte -56. */
  private static boolean isExact(String text, int bits) {
    double value = Double.parseDouble(text);
    double limit = Math.scalb(1.0, bits - 1);
    return -limit <= value
        && value < limit
        && new BigDecimal(value).compareTo(new BigDecimal(text)) == 0;
  }

  private static boolean isShort(String text, int digits) {
    return text.length() <= digits && text.indexOf('e') < 0 && text.indexOf('E') < 0;
  }

  /** Other programs, and Java before 19, print the same binary number with other last digits. */
  private static boolean hasAllDigits(String text, Number read) {
    if (read.toString().equals(text)) {
      return true;
    }
    BigDecimal stored = new BigDecimal(text);
    double value = read.doubleValue();
    if (value == 0 || Double.isInfinite(value)) {
      return stored.signum() == 0;
    }
    return new BigDecimal(read.toString()).compareTo(stored) == 0
        || new BigDecimal(value).subtract(stored).abs().compareTo(stored.ulp()) < 0;
  }

  /** The failure for a value that this conversion does not {@linkplain #keeps keep}. */
  public SerializationException refusal(String text, Object place) {
    return SerializationException.withSummary(
        "a value would change if it were read as %s; give the field a type that holds it, or convert stored events with an upcaster"
            .formatted(type.getSimpleName()),
        "the value is %s at '%s'".formatted(text, place),
        null);
  }

  /**
   * Refuses a set that has dropped a repeated element. Objects of the application's classes may
   * become equal if their classes have lost a field.
   */
  public static void requireAllElements(@Nullable Object read, int storedElements) {
    if (read instanceof Set<?> set
        && set.size() < storedElements
        && (!RenamedFields.mayHaveIgnoredAny()
            || set.stream()
                .filter(Objects::nonNull)
                .anyMatch(one -> one instanceof Enum<?> || ObjectFields.isJdk(one.getClass())))) {
      throw SerializationException.withSummary(
          "a set would keep only %s of %s elements; make the field a list, or convert stored events with an upcaster"
              .formatted(set.size(), storedElements));
    }
  }
}
