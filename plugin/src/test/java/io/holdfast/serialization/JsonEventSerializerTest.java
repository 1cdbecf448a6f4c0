// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.fasterxml.jackson.databind.util.StdConverter;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.holdfast.NestedContents;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonEventSerializerTest {
  record Placed(String book, int copies, List<String> tags, Map<String, BigDecimal> prices) {}

  sealed interface Change permits Renamed, Numeric, Paused {}

  record Renamed(String name) implements Change {}

  /** Concrete, but further down. */
  sealed interface Numeric extends Change permits Raised, Lowered {}

  record Raised(long by) implements Numeric {}

  record Lowered(long by) implements Numeric {}

  enum Paused implements Change {
    SHORTLY,
    /** A constant with a body has a class of its own, and makes the enum sealed. */
    FOR_LONG {
      @Override
      boolean isLong() {
        return true;
      }
    };

    boolean isLong() {
      return false;
    }
  }

  record Dated(Instant at, LocalDate day, Duration length, Optional<String> note) {}

  abstract static class Open {}

  static final class Shipped extends Open {
    private final String carrier;

    @JsonCreator
    Shipped(@JsonProperty("carrier") String carrier) {
      this.carrier = carrier;
    }

    @JsonProperty
    String carrier() {
      return carrier;
    }
  }

  static final class Cyclic {
    @JsonProperty final Cyclic self = this;
  }

  static final class Other {
    record Placed(String other) {}

    private Other() {}
  }

  private final JsonNodeFactory nodes = JsonNodeFactory.instance;

  private static SerializedPayload json(String text) {
    return new SerializedPayload(SerializedPayload.JSON, ByteString.fromString(text));
  }

  private static Object roundTrip(EventSerializer serializer, Object payload) {
    String type = serializer.typeOf(payload).orElseThrow();
    return read(serializer, type, serializer.serialize(type, payload));
  }

  private static Object read(EventSerializer serializer, String type, SerializedPayload payload) {
    List<TypedPayload> read = serializer.deserialize(type, payload);
    assertThat(read).extracting(TypedPayload::type).containsExactly(type);
    return read.get(0).payload();
  }

  @Test
  void writesRecordsAsReadableJson() {
    EventSerializer serializer = JsonEventSerializer.lossless().register(Placed.class).build();
    Placed placed =
        new Placed("Ünïcode €", 2, List.of("a"), Map.of("eur", new BigDecimal("12.30")));
    assertThat(serializer.typeOf(placed)).contains("Placed");
    SerializedPayload payload = serializer.serialize("Placed", placed);
    assertThat(payload.contentType()).isEqualTo("application/json");
    assertThat(payload.isJson()).isTrue();
    assertThat(payload.bytes().utf8String())
        .isEqualTo(
            "{\"book\":\"Ünïcode €\",\"copies\":2,\"tags\":[\"a\"],\"prices\":{\"eur\":12.30}}");
    assertThat(read(serializer, "Placed", payload)).isEqualTo(placed);
  }

  @Test
  void keepsAnyUnicodeText() {
    EventSerializer serializer = JsonEventSerializer.lossless().register(Renamed.class).build();
    Renamed renamed = new Renamed("\u0000 \u007f ä € 📚 \uffff");
    assertThat(roundTrip(serializer, renamed)).isEqualTo(renamed);
  }

  @Test
  void takesClasses() {
    EventSerializer serializer = JsonEventSerializer.lossless().register(Shipped.class).build();
    Object read = roundTrip(serializer, new Shipped("mule"));
    assertThat(read).isInstanceOf(Shipped.class);
    assertThat(((Shipped) read).carrier()).isEqualTo("mule");
  }

  @Test
  void registersSealedTypesWithAllTheirSubtypes() {
    EventSerializer serializer = JsonEventSerializer.lossless().register(Change.class).build();
    for (Change change : List.of(new Renamed("x"), new Raised(1), new Lowered(Long.MIN_VALUE))) {
      assertThat(serializer.typeOf(change)).contains(change.getClass().getSimpleName());
      assertThat(roundTrip(serializer, change)).isEqualTo(change);
    }
    for (Paused change : Paused.values()) {
      assertThat(serializer.typeOf(change)).contains("Paused");
      assertThat(roundTrip(serializer, change)).isEqualTo(change);
    }
  }

  @Test
  void refusesAbstractTypesThatAreNotSealed() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonEventSerializer.lossless().register(Open.class))
        .withMessageContaining(Open.class.getName())
        .withMessageContaining("register its concrete classes");
  }

  @Test
  void takesJsonTrees() {
    EventSerializer serializer = JsonEventSerializer.of();
    ObjectNode tree = nodes.objectNode().put("a", 1).putNull("b");
    tree.putArray("c").add("x 🎏").add(new BigDecimal("0.1000000000000000000010"));
    assertThat(serializer.typeOf(tree)).isEmpty();
    assertThat(read(serializer, "T", serializer.serialize("T", tree))).isEqualTo(tree);
  }

  @Test
  void readsJsonNullAsANode() {
    EventSerializer serializer = JsonEventSerializer.of();
    assertThat(serializer.serialize("T", NullNode.instance).bytes().utf8String()).isEqualTo("null");
    assertThat(read(serializer, "T", json("null"))).isEqualTo(NullNode.instance);
    EventSerializer typed = JsonEventSerializer.lossless().register("T", Placed.class).build();
    assertThat(read(typed, "T", json("null"))).isEqualTo(NullNode.instance);
  }

  @Test
  void readsTypesThatAreNotRegisteredAsTrees() {
    EventSerializer serializer = JsonEventSerializer.of();
    assertThat(serializer.typeOf(new Renamed("x"))).isEmpty();
    SerializedPayload payload = serializer.serialize("Renamed", new Renamed("x"));
    assertThat(read(serializer, "Renamed", payload))
        .isInstanceOf(JsonNode.class)
        .isEqualTo(nodes.objectNode().put("name", "x"));
  }

  @Test
  void writesDatesAsIso8601() {
    EventSerializer serializer = JsonEventSerializer.lossless().register(Dated.class).build();
    Dated dated =
        new Dated(
            Instant.parse("2026-01-02T03:04:05.678901234Z"),
            LocalDate.of(2026, 2, 3),
            Duration.ofSeconds(90),
            Optional.of("n"));
    assertThat(serializer.serialize("Dated", dated).bytes().utf8String())
        .contains("\"2026-01-02T03:04:05.678901234Z\"", "\"2026-02-03\"", "\"n\"");
    assertThat(roundTrip(serializer, dated)).isEqualTo(dated);
    Dated without = new Dated(dated.at(), dated.day(), dated.length(), Optional.empty());
    assertThat(roundTrip(serializer, without)).isEqualTo(without);
  }

  @Test
  void ignoresUnknownProperties() {
    EventSerializer serializer = JsonEventSerializer.lossless().register(Renamed.class).build();
    assertThat(read(serializer, "Renamed", json("{\"name\":\"x\",\"since\":{\"v\":2}}")))
        .isEqualTo(new Renamed("x"));
  }

  @Test
  void readsEventsOfARenamedClassUnderTheirOldName() {
    EventSerializer serializer =
        JsonEventSerializer.lossless().register("name-changed", Renamed.class).build();
    assertThat(serializer.typeOf(new Renamed("x"))).contains("name-changed");
    assertThat(read(serializer, "name-changed", json("{\"name\":\"x\"}")))
        .isEqualTo(new Renamed("x"));
  }

  @Test
  void refusesTwoClassesOfOneName() {
    JsonEventSerializer.Builder builder = JsonEventSerializer.lossless().register(Placed.class);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.register(Other.Placed.class))
        .withMessageContaining("'Placed'")
        .withMessageContaining(Placed.class.getName())
        .withMessageContaining(Other.Placed.class.getName());
  }

  @Test
  void refusesTwoNamesOfOneClass() {
    JsonEventSerializer.Builder builder = JsonEventSerializer.lossless().register(Placed.class);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.register("placed", Placed.class))
        .withMessageContaining("registered as 'Placed' already");
  }

  @Test
  void takesARepeatedRegistration() {
    EventSerializer serializer =
        JsonEventSerializer.lossless().register(Renamed.class).register(Change.class).build();
    assertThat(serializer.typeOf(new Renamed("x"))).contains("Renamed");
  }

  @Test
  void staysAsItWasBuilt() {
    JsonEventSerializer.Builder builder = JsonEventSerializer.lossless();
    EventSerializer serializer = builder.build();
    builder.register(Renamed.class);
    assertThat(serializer.typeOf(new Renamed("x"))).isEmpty();
  }

  @Test
  void saysWhatCannotBeWritten() {
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> JsonEventSerializer.of().serialize("T", new Cyclic()))
        .withMessageContaining("'T'")
        .withMessageContaining(Cyclic.class.getName());
  }

  @Test
  void saysWhatCannotBeRead() {
    EventSerializer serializer = JsonEventSerializer.lossless().register(Raised.class).build();
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> serializer.deserialize("Raised", json("{\"by\":\"much\"}")))
        .withMessageContaining("'Raised'")
        .withMessageContaining(Raised.class.getName());
    SerializedPayload image = new SerializedPayload("image/png", ByteString.fromString("x"));
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> serializer.deserialize("Raised", image))
        .withMessageContaining("image/png");
  }

  @Test
  void usesTheGivenMapper() {
    EventSerializer strict =
        JsonEventSerializer.lossless()
            .register(Renamed.class)
            .mapper(JsonMapper.builder().build())
            .build();
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> strict.deserialize("Renamed", json("{\"name\":\"x\",\"more\":1}")));
  }

  // Payloads that are written can be read

  @Test
  void readsWhateverItWrites() {
    EventSerializer serializer = JsonEventSerializer.of();
    for (Object payload :
        List.of(
            Map.of("n", BigDecimal.TEN.pow(2_000)),
            Map.of("n", BigInteger.TEN.pow(5_000)),
            Map.of("n", new BigDecimal(BigInteger.ONE, Integer.MAX_VALUE)),
            Map.of("n", new BigDecimal(BigInteger.TEN.pow(5_000), 2_500)),
            Map.of("x".repeat(60_000), 1),
            Map.of("text", "x".repeat(20_000_001)),
            NestedContents.of(1_000))) {
      SerializedPayload written = serializer.serialize("T", payload);
      Object read = read(serializer, "T", written);
      assertThat(serializer.serialize("T", read).bytes().equals(written.bytes())).isTrue();
    }
  }

  record Nested(@Nullable Nested next) {
    static Nested of(int levels) {
      return new Nested(levels == 1 ? null : of(levels - 1));
    }
  }

  @Test
  void readsObjectsThatAreNestedAsDeeplyAsItTakesThem() {
    EventSerializer serializer = JsonEventSerializer.lossless().register(Nested.class).build();
    assertThat(roundTrip(serializer, Nested.of(200))).isEqualTo(Nested.of(200));
    for (Object payload : List.of(Nested.of(201), Nested.of(800))) {
      assertThatExceptionOfType(SerializationException.class)
          .isThrownBy(() -> serializer.serialize("Nested", payload))
          .withMessageContainingAll("levels deep", "200");
    }
    // A tree is read without a call for each level.
    assertThat(serializer.serialize("Other", NestedContents.of(1_000)).isJson()).isTrue();
  }

  record Paid(int cents) {
    public int getEuros() {
      return cents / 100;
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Card.class))
  interface Method {}

  record Card(int number) implements Method {}

  record Cheque(int number) implements Method {}

  record PaidBy(Method method) {}

  record Name(@JsonValue String text, int length) {}

  record Named(Name name) {}

  private static void assertRejected(EventSerializer serializer, Object payload, String... parts) {
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> serializer.serialize("T", payload))
        .withMessageContaining("'T'")
        .withMessageContainingAll(parts);
  }

  private static EventSerializer serializer(Class<?> type) {
    return JsonEventSerializer.lossless().register("T", type).build();
  }

  @Test
  void refusesWhatItsClassesCouldNotRead() {
    EventSerializer strict =
        JsonEventSerializer.lossless()
            .register("T", Paid.class)
            .mapper(JsonMapper.builder().findAndAddModules().build())
            .build();
    assertRejected(strict, new Paid(500), "cannot be read", "\"euros\"");
    assertThat(roundTrip(serializer(Paid.class), new Paid(500))).isEqualTo(new Paid(500));
    EventSerializer open = serializer(PaidBy.class);
    assertThat(roundTrip(open, new PaidBy(new Card(1)))).isEqualTo(new PaidBy(new Card(1)));
    assertRejected(open, new PaidBy(new Cheque(1)), "cannot be read", "Cheque");
    assertRejected(serializer(Named.class), new Named(new Name("n", 1)), "cannot be read");
  }

  static class Shape {
    public String color = "red";
  }

  static class Circle extends Shape {
    public int radius = 7;
  }

  record Drawn(Shape shape) {}

  record Closed(@Nullable BitSet days) {}

  /** Jackson writes its getter, and finds nothing to set. */
  static class Priced {
    private final long c;

    public Priced() {
      this(0);
    }

    Priced(long c) {
      this.c = c;
    }

    public long getCents() {
      return c;
    }
  }

  @Test
  void refusesWhatItsClassesWouldReadAsSomethingElse() {
    EventSerializer drawn = serializer(Drawn.class);
    drawn.serialize("T", new Drawn(new Shape()));
    assertRejected(
        drawn,
        new Drawn(new Circle()),
        "would lose something",
        "{\"color\":\"red\",\"radius\":7} would come back as {\"color\":\"red\"} at '/shape'");
    EventSerializer closed = serializer(Closed.class);
    closed.serialize("T", new Closed(null));
    assertRejected(closed, new Closed(BitSet.valueOf(new long[] {5})), "at '/days/empty'");
    EventSerializer priced = serializer(Priced.class);
    priced.serialize("T", new Priced(0));
    assertRejected(priced, new Priced(5), "5 would come back as 0 at '/cents'");
  }

  /** Reads two digits at most. */
  record Percent(int value) {
    @JsonCreator
    static Percent parse(String text) {
      return new Percent(Integer.parseInt(text.substring(0, Math.min(2, text.length() - 1))));
    }

    @JsonValue
    String text() {
      return value + "%";
    }
  }

  record Discounted(Percent by) {}

  /** Its factory does not know the second constant. */
  enum Size {
    SMALL,
    LARGE;

    @JsonCreator
    static Size parse(String text) {
      if (text.equals("SMALL")) {
        return SMALL;
      }
      throw new IllegalArgumentException(text + " is no size");
    }
  }

  record Sized(List<Size> sizes) {}

  record Moved(TimeZone zone) {}

  @Test
  void readsEveryTextOfAClassBackThatHasItsOwn() {
    EventSerializer discounted = serializer(Discounted.class);
    discounted.serialize("T", new Discounted(new Percent(50)));
    assertRejected(
        discounted,
        new Discounted(new Percent(100)),
        "\"100%\" would come back as \"10%\" at '/by'");
    EventSerializer sized = serializer(Sized.class);
    sized.serialize("T", new Sized(List.of(Size.SMALL)));
    assertRejected(sized, new Sized(List.of(Size.LARGE)), "cannot be read", "LARGE is no size");
    EventSerializer moved = serializer(Moved.class);
    moved.serialize("T", new Moved(TimeZone.getTimeZone("UTC")));
    assertRejected(moved, new Moved(new SimpleTimeZone(0, "Mine")), "Mine");
  }

  /** Its factory is stricter than its constructor. */
  record Cents(int cents) {
    @JsonCreator
    static Cents of(@JsonProperty("cents") int cents) {
      if (cents < 0) {
        throw new IllegalArgumentException(cents + " cents are no price");
      }
      return new Cents(cents);
    }
  }

  record Offered(List<Cents> prices) {}

  /** Reads fewer texts than there are. */
  static final class Trimming extends StdConverter<String, String> {
    @Override
    public String convert(String text) {
      if (text.isBlank()) {
        throw new IllegalArgumentException("the text is blank");
      }
      return text.strip();
    }
  }

  record Noted(@JsonDeserialize(converter = Trimming.class) String text) {}

  @Test
  void readsEveryObjectBackThatWasCreatedOtherwise() {
    EventSerializer offered = serializer(Offered.class);
    Offered valid = new Offered(List.of(new Cents(5)));
    assertThat(roundTrip(offered, valid)).isEqualTo(valid);
    assertRejected(offered, new Offered(List.of(new Cents(-5))), "-5 cents are no price");
    EventSerializer noted = serializer(Noted.class);
    assertThat(roundTrip(noted, new Noted("a"))).isEqualTo(new Noted("a"));
    assertRejected(noted, new Noted(" "), "the text is blank");
  }

  @JsonTypeInfo(
      use = JsonTypeInfo.Id.NAME,
      include = JsonTypeInfo.As.EXISTING_PROPERTY,
      property = "kind",
      visible = true)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Transfer.class, name = "transfer"),
    @JsonSubTypes.Type(value = Voucher.class, name = "voucher")
  })
  sealed interface Source {}

  record Transfer(String kind, int number) implements Source {}

  record Voucher(String kind, int number) implements Source {}

  record Received(Source from) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Parcel.class)
  @JsonSubTypes(@JsonSubTypes.Type(Parcel.class))
  sealed interface Freight {}

  record Parcel(int grams) implements Freight {}

  record Pallet(int grams) implements Freight {}

  record Loaded(Freight freight) {}

  /** The JSON of both has the same names. */
  @Test
  void readsEveryObjectBackWhoseValuesTellItsClass() {
    EventSerializer received = serializer(Received.class);
    Received valid = new Received(new Transfer("transfer", 1));
    assertThat(roundTrip(received, valid)).isEqualTo(valid);
    assertRejected(received, new Received(new Transfer("transfr", 1)), "cannot be read", "transfr");
    EventSerializer loaded = serializer(Loaded.class);
    assertThat(roundTrip(loaded, new Loaded(new Parcel(1)))).isEqualTo(new Loaded(new Parcel(1)));
    assertRejected(loaded, new Loaded(new Pallet(1)), "would lose something", "'/freight/@type'");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Timed.class), @JsonSubTypes.Type(Always.class)})
  sealed interface Opening {}

  record Timed(int hours) implements Opening {}

  enum Always implements Opening {
    OPEN,
    CLOSED {
      @Override
      public String toString() {
        return "shut";
      }
    }
  }

  record Announced(List<Opening> openings) {}

  @Test
  void takesEnumsWithBodiesAmongSealedClasses() {
    Announced all = new Announced(List.of(Always.OPEN, Always.CLOSED, new Timed(8)));
    assertThat(roundTrip(serializer(Announced.class), all)).isEqualTo(all);
    assertThat(roundTrip(serializer(Always.class), Always.CLOSED)).isEqualTo(Always.CLOSED);
  }

  record Called(InetAddress from) {}

  @Test
  void keepsAddressesWhateverBecomesOfTheirNames() throws Exception {
    Called called = new Called(InetAddress.getByAddress("gone.invalid", new byte[] {10, 0, 0, 1}));
    EventSerializer serializer = serializer(Called.class);
    assertThat(serializer.serialize("T", called).bytes().utf8String())
        .isEqualTo("{\"from\":\"10.0.0.1\"}");
    assertThat(roundTrip(serializer, called)).isEqualTo(called);
  }

  @Test
  void takesSetsThatAnotherMapperWritesInAnyOrder() {
    EventSerializer serializer =
        JsonEventSerializer.lossless()
            .register("T", Tagged.class)
            .mapper(JsonMapper.builder().build())
            .build();
    for (int size = 0; size < 50; size++) {
      Set<String> tags = new LinkedHashSet<>();
      for (int i = size; i > 0; i--) {
        tags.add("tag " + i);
      }
      assertThat(serializer.serialize("T", new Tagged(tags, List.of(), Map.of())).isJson())
          .isTrue();
    }
  }

  @Test
  void refusesNumbersThatATreeWouldHaveAsTexts() {
    EventSerializer serializer = JsonEventSerializer.of();
    assertRejected(serializer, Map.of("n", Double.NaN), "the number at '/n' is NaN");
    assertRejected(serializer, List.of(Float.NEGATIVE_INFINITY), "'/0' is -Infinity");
    assertRejected(serializer, nodes.objectNode().put("n", Double.NaN), "'/n' is NaN");
    assertThat(roundTrip(serializer(Measured.class), new Measured(Double.NaN)))
        .isEqualTo(new Measured(Double.NaN));
  }

  record Measured(double value) {}

  /** A number of a class that Jackson does not know. */
  private static final class Fraction extends Number {
    private static final long serialVersionUID = 1L;

    @Override
    public String toString() {
      return "1/2";
    }

    @Override
    public int intValue() {
      return 0;
    }

    @Override
    public long longValue() {
      return 0;
    }

    @Override
    public float floatValue() {
      return 0;
    }

    @Override
    public double doubleValue() {
      return 0;
    }
  }

  record Raw(@JsonRawValue String json) {}

  @Test
  void refusesWhatItCouldNotRead() {
    EventSerializer serializer = JsonEventSerializer.of();
    for (Object payload :
        List.of(
            Map.of("n", new BigDecimal(BigInteger.ONE, Integer.MIN_VALUE)),
            Map.of("n", new Fraction()),
            new Raw("{\"a\":"),
            new Raw("1 2"),
            new RawValue("1 2"),
            new RawValue("{} {}"),
            new Raw(""),
            Map.of(1, "a", "1", "b"),
            NestedContents.of(1_001))) {
      assertThatExceptionOfType(SerializationException.class)
          .as("%s", payload.getClass())
          .isThrownBy(() -> serializer.serialize("T", payload))
          .withMessageContainingAll("'T'", payload.getClass().getName());
    }
  }

  @Test
  void refusesWhatTheGivenMapperCouldNotRead() {
    EventSerializer serializer =
        JsonEventSerializer.lossless().mapper(JsonMapper.builder().build()).build();
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> serializer.serialize("T", Map.of("n", BigDecimal.TEN.pow(2_000))))
        .withMessageContainingAll("could not be read again", "2001", "1000");
  }

  @Test
  void refusesTextsThatAreNotUnicode() {
    for (EventSerializer serializer :
        List.of(
            JsonEventSerializer.of(),
            JsonEventSerializer.lossless().mapper(JsonMapper.builder().build()).build())) {
      for (String text : List.of("a\uD800b", "\uDC00", "a\uD800", "\uDC00\uD800")) {
        for (Object payload :
            List.of(
                text,
                List.of(text),
                Map.of("name", text),
                Map.of(text, 1),
                new Renamed(text),
                nodes.objectNode().put("a", text))) {
          assertThatExceptionOfType(SerializationException.class)
              .isThrownBy(() -> serializer.serialize("T", payload))
              .withMessageContaining("'T'");
        }
      }
    }
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(
            () -> JsonEventSerializer.of().serialize("T", Map.of("to", Map.of("name", "a\uD800b"))))
        .withMessageContainingAll("the string at '/to/name'", "half of a surrogate pair");
  }

  // Types

  @Test
  void refusesARegisteredClassUnderAnotherType() {
    EventSerializer serializer =
        JsonEventSerializer.lossless().register(Renamed.class).register(Raised.class).build();
    for (String type : List.of("x", "Raised")) {
      assertThatExceptionOfType(SerializationException.class)
          .isThrownBy(() -> serializer.serialize(type, new Renamed("n")))
          .withMessageContainingAll(
              Renamed.class.getName(), "registered as 'Renamed'", "type '" + type + "'");
    }
  }

  @Test
  void takesAnotherPayloadForARegisteredTypeIfItCanBeReadAsOne() {
    EventSerializer serializer = JsonEventSerializer.lossless().register(Raised.class).build();
    SerializedPayload written = serializer.serialize("Raised", Map.of("by", 3));
    assertThat(read(serializer, "Raised", written)).isEqualTo(new Raised(3));
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> serializer.serialize("Raised", Map.of("by", "much")))
        .withMessageContainingAll("'Raised'", "cannot be read");
  }

  @Test
  void takesARegisteredClassUnderATypeThatIsUpcast() {
    EventSerializer serializer =
        JsonEventSerializer.lossless()
            .register(Renamed.class)
            .upcaster(
                "Named",
                1,
                Set.of("Renamed"),
                event -> List.of(new JsonEvent("Renamed", 1, event.payload())))
            .build();
    assertThat(serializer.deserialize("Named", serializer.serialize("Named", new Renamed("n"))))
        .containsExactly(new TypedPayload("Renamed", new Renamed("n")));
  }

  @Test
  void takesARegisteredClassWhoseEventsAreDropped() {
    EventSerializer serializer =
        JsonEventSerializer.lossless()
            .register(Renamed.class)
            .upcaster("Renamed", 1, Set.of(), event -> List.of())
            .build();
    assertThat(serializer.deserialize("Renamed", serializer.serialize("Renamed", new Renamed("n"))))
        .isEmpty();
  }

  // Order

  private static String written(Object payload) {
    return JsonEventSerializer.of().serialize("T", payload).bytes().utf8String();
  }

  @Test
  void writesMapsAndSetsWithoutOrderInOne() {
    Map<String, Integer> linked = new LinkedHashMap<>();
    Map<String, Integer> hashed = new HashMap<>();
    for (String name : List.of("d", "b", "e", "a", "c")) {
      linked.put(name, 1);
      hashed.put(name, 1);
    }
    String sorted = "{\"a\":1,\"b\":1,\"c\":1,\"d\":1,\"e\":1}";
    assertThat(written(Map.copyOf(linked))).isEqualTo(sorted);
    assertThat(written(hashed)).isEqualTo(sorted);
    assertThat(written(new ConcurrentHashMap<>(linked))).isEqualTo(sorted);
    assertThat(written(linked)).isEqualTo("{\"d\":1,\"b\":1,\"e\":1,\"a\":1,\"c\":1}");
    assertThat(written(Set.of("d", "b", "a", "c"))).isEqualTo("[\"a\",\"b\",\"c\",\"d\"]");
    assertThat(written(linked.keySet())).isEqualTo("[\"d\",\"b\",\"e\",\"a\",\"c\"]");
    assertThat(written(hashed.keySet())).isEqualTo("[\"a\",\"b\",\"c\",\"d\",\"e\"]");
    assertThat(written(new LinkedHashSet<>(List.of("b", "a")))).isEqualTo("[\"b\",\"a\"]");
    assertThat(written(new TreeSet<>(Set.of(10, 9)))).isEqualTo("[9,10]");
    assertThat(written(Map.of("s", Set.of(new Raised(2), new Raised(1), new Raised(3)))))
        .isEqualTo("{\"s\":[{\"by\":1},{\"by\":2},{\"by\":3}]}");
    assertThat(written(Map.of(Paused.SHORTLY, Set.of(), Paused.FOR_LONG, Map.of())))
        .isEqualTo("{\"FOR_LONG\":{},\"SHORTLY\":[]}");
  }

  @Test
  void writesThemInOneWithAnotherMapperToo() {
    JsonMapper mapper = JsonMapper.builder().build();
    EventSerializer serializer = JsonEventSerializer.lossless().mapper(mapper).build();
    Map<String, Set<String>> payload = Map.of("s", Set.of("d", "b", "a", "c"));
    assertThat(serializer.serialize("T", payload).bytes().utf8String())
        .isEqualTo("{\"s\":[\"a\",\"b\",\"c\",\"d\"]}");
  }

  @Test
  void addsModulesToItsCopyOfTheMapper() {
    JsonMapper mapper = JsonMapper.builder().build();
    EventSerializer serializer =
        JsonEventSerializer.lossless()
            .register(Dated.class)
            .mapper(mapper)
            .module(new JavaTimeModule())
            .module(new Jdk8Module())
            .build();
    Dated dated =
        new Dated(Instant.EPOCH, LocalDate.EPOCH, Duration.ofSeconds(90), Optional.of("n"));
    assertThat(roundTrip(serializer, dated)).isEqualTo(dated);
    assertThat(mapper.getRegisteredModuleIds()).isEmpty();
  }

  record Tagged(Set<String> tags, Collection<Paused> states, Map<Paused, Set<Integer>> numbers) {}

  @Test
  void writesThoseOfRecordsInOneOrderToo() {
    Tagged tagged =
        new Tagged(
            Set.of("b", "a"),
            Set.of(Paused.SHORTLY, Paused.FOR_LONG),
            Map.of(Paused.SHORTLY, Set.of(2, 1), Paused.FOR_LONG, Set.of(4, 3)));
    assertThat(written(tagged))
        .isEqualTo(
            "{\"tags\":[\"a\",\"b\"],\"states\":[\"FOR_LONG\",\"SHORTLY\"],"
                + "\"numbers\":{\"FOR_LONG\":[3,4],\"SHORTLY\":[1,2]}}");
    // A set in a component of type Collection comes back as a list.
    EventSerializer serializer =
        JsonEventSerializer.lossless().allowLoss(Tagged.class).register(Tagged.class).build();
    Tagged read = (Tagged) roundTrip(serializer, tagged);
    assertThat(read.tags()).isEqualTo(tagged.tags());
    assertThat(read.numbers()).isEqualTo(tagged.numbers());
  }

  record Numbers(
      double zero, float small, Object any, Number number, long large, BigDecimal exact) {}

  @Test
  void keepsValueAndSignOfNumbersOnEveryPath() {
    Numbers numbers =
        new Numbers(
            -0.0,
            -0.0f,
            -0.0,
            -0.0,
            Long.MAX_VALUE,
            new BigDecimal("-0.10000000000000000001E-400"));
    EventSerializer upcasting =
        JsonEventSerializer.lossless()
            .register("T", Numbers.class, 2)
            .upcaster("T", 1, Set.of(), event -> List.of(event.next(event.payload())))
            .build();
    SerializedPayload written = serializer(Numbers.class).serialize("T", numbers);
    assertThat(read(serializer(Numbers.class), "T", written)).isEqualTo(numbers);
    assertThat(read(upcasting, "T", written)).isEqualTo(numbers);
    EventSerializer trees = JsonEventSerializer.of();
    assertThat(trees.serialize("T", read(trees, "T", written))).isEqualTo(written);
  }

  @Test
  void comparesNumbersByValueAndSign() {
    assertThat(json("[100,1.50,0.0,-0.0]").means(json("[1E+2,1.5,0,-0.00]"))).isTrue();
    assertThat(json("[-0.0]").means(json("[0.0]"))).isFalse();
    assertThat(json("[9007199254740993]").means(json("[9007199254740992.0]"))).isFalse();
    assertThat(json("[1E+400]").means(json("[1E+401]"))).isFalse();
    assertThat(json("[0.10000000000000000001]").means(json("[0.1]"))).isFalse();
  }
}
