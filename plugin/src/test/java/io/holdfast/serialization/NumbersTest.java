// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Numbers in places whose type does not say their class, or has changed. {@code
 * -Dholdfast.test.seed} repeats a run.
 */
class NumbersTest {
  private static final int NUMBERS = 400;

  record InMap(Map<String, Object> values) {}

  record AsNumber(Number value) {}

  record InSet(Set<Object> values) {}

  record InTree(JsonNode tree) {}

  record InTreeOfJackson3(tools.jackson.databind.JsonNode tree) {}

  /** It has no {@code equals}, so its fields are compared. */
  static final class Bean {
    public List<Object> values = List.of();
    public @Nullable JsonNode tree;
  }

  private record Place<T>(Class<T> type, Function<Number, T> put, Function<T, Object> get) {
    /** Stores the number, and then the payload that was read. Returns the number that it has. */
    Object storeTwice(EventSerializer serializer, Number number) {
      Object payload = put.apply(number);
      for (int i = 0; i < 2; i++) {
        payload = serializer.deserialize("T", serializer.serialize("T", payload)).get(0).payload();
      }
      return get.apply(type.cast(payload));
    }
  }

  private static final List<Place<?>> PLACES =
      List.of(
          new Place<>(
              InMap.class,
              n -> new InMap(Map.of("n", n)),
              read -> requireNonNull(read.values().get("n"))),
          new Place<>(AsNumber.class, AsNumber::new, AsNumber::value),
          new Place<>(
              InSet.class,
              n -> new InSet(Set.of(n, "1")),
              read ->
                  read.values().stream().filter(Number.class::isInstance).findAny().orElseThrow()),
          new Place<>(InTree.class, n -> new InTree(tree(n)), read -> read.tree().numberValue()),
          new Place<>(
              InTreeOfJackson3.class,
              n -> new InTreeOfJackson3(treeOfJackson3(n)),
              read -> read.tree().numberValue()),
          new Place<>(Bean.class, NumbersTest::bean, read -> read.values.get(0)));

  private static Bean bean(Number number) {
    Bean bean = new Bean();
    bean.values = List.of(number);
    bean.tree = tree(number);
    return bean;
  }

  private static JsonNode tree(Number number) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    if (number instanceof Float single) {
      return nodes.numberNode(single);
    }
    return number instanceof Double value
        ? nodes.numberNode(value)
        : nodes.numberNode(new BigDecimal(number.toString()));
  }

  private static tools.jackson.databind.JsonNode treeOfJackson3(Number number) {
    var nodes = tools.jackson.databind.node.JsonNodeFactory.instance;
    if (number instanceof Float single) {
      return nodes.numberNode(single);
    }
    return number instanceof Double value
        ? nodes.numberNode(value)
        : nodes.numberNode(new BigDecimal(number.toString()));
  }

  /** An integer has the class that a JSON parser gives it; a small {@code Long} is a loss. */
  private static Number next(Random random) {
    BigInteger digits = new BigInteger(random.nextInt(random.nextBoolean() ? 30 : 100), random);
    digits = digits.multiply(BigInteger.TEN.pow(random.nextInt(3)));
    int sign = random.nextBoolean() ? 1 : -1;
    BigInteger integer = digits.multiply(BigInteger.valueOf(sign));
    BigDecimal decimal = new BigDecimal(integer, random.nextBoolean() ? 0 : random.nextInt(-8, 30));
    Number number =
        switch (random.nextInt(7)) {
          case 0 -> Math.copySign(decimal.doubleValue(), sign);
          case 1 -> Math.copySign(decimal.floatValue(), sign);
          case 2 -> Double.longBitsToDouble(random.nextLong());
          case 3 -> Float.intBitsToFloat(random.nextInt());
          case 4 -> decimal;
          default -> narrowest(integer);
        };
    return Double.isFinite(number.doubleValue()) ? number : next(random);
  }

  private static Number narrowest(BigInteger integer) {
    if (integer.bitLength() < Integer.SIZE) {
      return integer.intValue();
    }
    return integer.bitLength() < Long.SIZE ? (Number) integer.longValue() : integer;
  }

  @ParameterizedTest
  @EnumSource
  void eachIsStoredAndEqualWhateverCameBefore(Serializers jackson) {
    long seed = Long.getLong("holdfast.test.seed", System.nanoTime());
    Random random = new Random(seed);
    List<Number> numbers =
        new ArrayList<>(
            List.of(12345678.0, -0.0f, -0.0, 0.0, 0.1f, Double.MIN_VALUE, Double.MAX_VALUE));
    while (numbers.size() < NUMBERS) {
      numbers.add(next(random));
    }
    List<String> faults = new ArrayList<>();
    for (Place<?> place : PLACES) {
      EventSerializer used = jackson.lossless(place.type());
      for (int i = 0; i < numbers.size(); i++) {
        check(place, used, numbers.get(i), faults);
        if (i < NUMBERS / 10) { // A new serializer takes time. It has skipped no check yet.
          check(place, jackson.lossless(place.type()), numbers.get(i), faults);
        }
      }
    }
    assertThat(faults).as("seed %s", seed).isEmpty();
  }

  /** Each field stands for the type that a stored number's field has today. */
  static final class Retyped {
    public byte asByte;
    public short asShort;
    public int asInt;
    public long asLong;
    public @Nullable Long asBoxed;
    public @Nullable BigInteger asBigInteger;
    public float asFloat;
    public double asDouble;
    public @Nullable BigDecimal asDecimal;
    public @Nullable String asString;
    public long[] asLongs = {};
    public float[] asFloats = {};
    public List<Integer> asList = List.of();
  }

  /** A field must accept each integer of fewer bits, however it is written. */
  private record Type(String json, int bits, Function<Retyped, @Nullable Object> get) {}

  private static final List<Type> TYPES =
      List.of(
          new Type("asByte\":#", 8, read -> read.asByte),
          new Type("asShort\":#", 16, read -> read.asShort),
          new Type("asInt\":#", 32, read -> read.asInt),
          new Type("asLong\":#", 53, read -> read.asLong),
          new Type("asBoxed\":#", 53, read -> read.asBoxed),
          new Type("asBigInteger\":#", 200, read -> read.asBigInteger),
          new Type("asFloat\":#", 24, read -> read.asFloat),
          new Type("asDouble\":#", 53, read -> read.asDouble),
          new Type("asDecimal\":#", 200, read -> read.asDecimal),
          new Type("asString\":#", 200, read -> read.asString),
          new Type("asLongs\":[#]", 53, read -> read.asLongs[0]),
          new Type("asFloats\":[#]", 24, read -> read.asFloats[0]),
          new Type("asList\":[#]", 32, read -> read.asList.getFirst()));

  @ParameterizedTest
  @EnumSource
  void eachKeepsItsValueInAnotherTypeOrIsUnreadable(Serializers jackson) {
    long seed = Long.getLong("holdfast.test.seed", System.nanoTime());
    Random random = new Random(seed);
    List<Number> numbers = new ArrayList<>(List.of(12.99, 12.0, 200, (1L << 53) + 1, 1e300, 1e-60));
    while (numbers.size() < NUMBERS / 2) {
      numbers.add(next(random));
    }
    EventSerializer serializer = jackson.lossless(Retyped.class);
    List<String> faults = new ArrayList<>();
    for (Number number : numbers) {
      for (Type type : TYPES) {
        String json = "{\"" + type.json().replace("#", number.toString()) + "}";
        BigDecimal stored = new BigDecimal(number.toString());
        try {
          Object payload = serializer.deserialize("T", Serializers.stored(json)).get(0).payload();
          Object read = requireNonNull(type.get().apply((Retyped) payload));
          if (!hasValue(read, stored)) {
            faults.add(json + " read as " + read);
          }
        } catch (SerializationException e) {
          if (mustRead(type, number, stored)) {
            faults.add(json + ": " + e.getMessage());
          }
        }
      }
    }
    assertThat(faults).as("seed %s", seed).isEmpty();
  }

  private static boolean mustRead(Type type, Number number, BigDecimal stored) {
    return (number instanceof Float && type.json().startsWith("asFloat"))
        || (number instanceof Double && type.json().startsWith("asDouble"))
        || (stored.stripTrailingZeros().scale() <= 0
            && stored.toBigInteger().bitLength() < type.bits());
  }

  /** A binary number may be printed with other digits, but must agree up to the last stored one. */
  private static boolean hasValue(Object read, BigDecimal stored) {
    if (read instanceof Float || read instanceof Double) {
      double value = ((Number) read).doubleValue();
      if (!Double.isFinite(value)) {
        return false;
      } else if (new BigDecimal(value).subtract(stored).abs().compareTo(stored.ulp()) < 0) {
        return value != 0 || stored.signum() == 0;
      }
    }
    return new BigDecimal(read.toString()).compareTo(stored) == 0;
  }

  private static void check(
      Place<?> place, EventSerializer serializer, Number number, List<String> faults) {
    String name =
        "%s %s in %s: "
            .formatted(number.getClass().getSimpleName(), number, place.type().getSimpleName());
    try {
      String read = place.storeTwice(serializer, number).toString();
      if (new BigDecimal(read).compareTo(new BigDecimal(number.toString())) != 0
          || read.startsWith("-") != number.toString().startsWith("-")) {
        faults.add(name + "read as " + read);
      }
    } catch (SerializationException e) {
      faults.add(name + e.getMessage());
    }
  }
}
