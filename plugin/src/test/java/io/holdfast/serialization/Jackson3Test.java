// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static io.holdfast.serialization.Serializers.JACKSON_2;
import static io.holdfast.serialization.Serializers.JACKSON_3;
import static io.holdfast.serialization.Serializers.stored;
import static io.holdfast.serialization.Serializers.warningsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.holdfast.internal.serialization.StoredJson;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.time.Instant;
import java.time.Month;
import java.time.Year;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** Both serializers store the same JSON, and neither misreads what belongs to the other. */
class Jackson3Test {
  private static final Locale TAIWAN = Locale.forLanguageTag("zh-Hant-TW");
  private static final JsonNode TREE = new JsonMapper().readTree("[1]");

  record Any(Object value) {}

  record Trees(@Nullable JsonNode three, com.fasterxml.jackson.databind.@Nullable JsonNode two) {}

  static final class Mask extends ValueSerializer<String> {
    @Override
    public void serialize(String value, JsonGenerator json, SerializationContext context) {
      json.writeString("****");
    }
  }

  record Card(@JsonSerialize(using = Mask.class) String pin) {}

  record Wallet(List<Card> cards) {}

  @JsonNaming(SnakeCaseStrategy.class)
  record Paid(String customerName, long amountCents) {}

  @com.fasterxml.jackson.databind.annotation.JsonNaming(
      com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
  record OfTwo(String customerName) {}

  record HasTwo(List<OfTwo> all) {}

  @JsonNaming(SnakeCaseStrategy.class)
  @com.fasterxml.jackson.databind.annotation.JsonNaming(
      com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
  record OfBoth(String customerName) {}

  enum Size {
    LARGE;

    @Override
    public String toString() {
      return "L";
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Cash.class))
  sealed interface Method {}

  record Cash() implements Method {}

  record Mixed(
      String text,
      double zero,
      double large,
      BigDecimal exact,
      Size size,
      Optional<Method> method,
      Set<Any> set,
      Map<Size, Month> months,
      Map<Month, Year> years,
      Date date,
      UUID uuid,
      InetAddress address,
      Map<Locale, Locale> locales) {
    public String getID() {
      return text;
    }
  }

  static final class Link {
    private String url = "a";

    public String getURL() {
      return url;
    }

    public void setURL(String url) {
      this.url = url;
    }
  }

  static Stream<Object> payloads() {
    return Stream.of(
        new Mixed(
            "a/\"ä😀\n",
            -0.0,
            1e21,
            new BigDecimal("1.10"),
            Size.LARGE,
            Optional.of(new Cash()),
            Set.of(new Any("c"), new Any("a"), new Any("b")),
            Map.of(Size.LARGE, Month.MAY),
            Map.of(Month.MAY, Year.of(2026)),
            Date.from(Instant.ofEpochMilli(17)),
            new UUID(1, 2),
            InetAddress.getLoopbackAddress(),
            Map.of(TAIWAN, TAIWAN, Locale.GERMANY, Locale.ROOT)),
        new Any(Map.of("z", -0.0, "y", new BigDecimal("0.10"), "x", List.of(1), "w", true)),
        new Cash(),
        new OfBoth("Ann"),
        Size.LARGE);
  }

  @ParameterizedTest
  @MethodSource("payloads")
  void eitherReadsWhatTheOtherWrote(Object payload) {
    String json = JACKSON_2.write(payload);
    assertThat(JACKSON_3.write(payload)).isEqualTo(json);
    assertThat(JACKSON_2.read(payload.getClass(), json)).isEqualTo(payload);
    assertThat(JACKSON_3.read(payload.getClass(), json)).isEqualTo(payload);
  }

  @ParameterizedTest
  @MethodSource("io.holdfast.serialization.JavaTimeTest#table")
  void keepsTheFormsOfTimes(Class<?> type, Object value, String json) {
    assertThat(JACKSON_3.lossless(type).serialize("T", value)).isEqualTo(stored(json));
    assertThat(JACKSON_3.read(type, json)).isEqualTo(value);
  }

  @ParameterizedTest
  @EnumSource
  void namesPropertiesAlike(Serializers jackson) {
    assertThat(jackson.write(new Link())).isEqualTo("{\"url\":\"a\"}");
    assertThat(jackson.read(Link.class, "{\"url\":\"b\",\"gone\":1}").getURL()).isEqualTo("b");
  }

  @ParameterizedTest
  @EnumSource
  void writesTreesOfBothVersions(Serializers jackson) {
    EventSerializer serializer = jackson.allowingLoss(Any.class);
    for (Object tree : List.of(TREE, StoredJson.tree(ByteString.fromString("[1]")))) {
      assertThat(serializer.serialize("Other", tree)).isEqualTo(stored("[1]"));
      assertThat(serializer.serialize("T", new Any(tree))).isEqualTo(stored("{\"value\":[1]}"));
    }
    assertThatThrownBy(
            () -> serializer.serialize("Other", new JsonMapper().createArrayNode().add(Double.NaN)))
        .hasMessageContaining("NaN");
  }

  @ParameterizedTest
  @EnumSource
  void readsTreesOfBothVersions(Serializers jackson) {
    String json = "{\"three\":[1.10,-0.0,null],\"two\":[1.10,-0.0,\"😀\"]}";
    assertThat(jackson.write(jackson.read(Trees.class, json))).isEqualTo(json);
    assertThat(jackson.read(Trees.class, "{}")).isEqualTo(new Trees(null, null));
  }

  @Test
  void readsUnregisteredTypesAsItsOwnTrees() {
    assertThat(Jackson3EventSerializer.of().deserialize("T", stored("[1]")))
        .containsExactly(new TypedPayload("T", TREE));
  }

  @Test
  void obeysItsAnnotations() {
    EventSerializer serializer =
        Jackson3EventSerializer.lossless().allowLoss(Card.class).register(Card.class).build();

    assertThat(serializer.serialize("Card", new Card("1234")))
        .isEqualTo(stored("{\"pin\":\"****\"}"));
    assertThat(JACKSON_3.write(new Paid("Ann", 500)))
        .isEqualTo("{\"customer_name\":\"Ann\",\"amount_cents\":500}");
  }

  private static EventSerializer allowingJackson3(Class<?> type) {
    return JsonEventSerializer.lossless().allowJackson3Annotations().register("T", type).build();
  }

  @ParameterizedTest
  @EnumSource
  void readsTheNamesOfBothVersions(Serializers jackson) {
    EventSerializer serializer =
        jackson == JACKSON_2 ? allowingJackson3(Paid.class) : jackson.lossless(Paid.class);
    assertThat(
            List.of(
                "{\"customer_name\":\"Ann\",\"amount_cents\":500}",
                "{\"customerName\":\"Ann\",\"amountCents\":500}"))
        .map(json -> serializer.deserialize("T", stored(json)).get(0).payload())
        .containsOnly(new Paid("Ann", 500));
  }

  @ParameterizedTest
  @ValueSource(classes = {Card.class, Wallet.class, Paid.class})
  void jackson2NamesTheRemedyAtStart(Class<?> type) {
    assertThat(warningsOf(() -> allowingJackson3(type)))
        .singleElement()
        .asString()
        .contains("Jackson 3's @Json", "Jackson3EventSerializer");
    assertThatThrownBy(() -> JACKSON_2.lossless(type))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("Jackson3EventSerializer", "allowJackson3Annotations()");
  }

  @Test
  void jackson2FindsAnnotationsOfUnregisteredClasses() {
    assertThatThrownBy(
            () -> JACKSON_2.lossless(Any.class).serialize("Other", List.of(new Card("1234"))))
        .hasMessageContaining("Jackson3EventSerializer");
  }

  @ParameterizedTest
  @ValueSource(classes = {OfTwo.class, HasTwo.class})
  void refusesAnnotationsOfJackson2AtStart(Class<?> type) {
    assertThatThrownBy(() -> JACKSON_3.lossless(type))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("Jackson 2's @JsonNaming", "tools.jackson.databind.annotation");
  }

  @Test
  void rejectsAPayloadThatItCouldNotRead() {
    assertThatThrownBy(() -> JACKSON_3.write(new RoundTripCheckTest.NoCreator("a", 1)))
        .isInstanceOf(SerializationException.class)
        .hasMessageContaining("cannot be read");
  }

  @Test
  void upcastsAndDrops() {
    EventSerializer serializer =
        Jackson3EventSerializer.lossless()
            .register("T", Paid.class, 2)
            .upcaster(
                "T",
                1,
                Set.of(),
                event -> List.of(event.next(event.object().put("amount_cents", 7))))
            .drop("Viewed", 1)
            .build();
    assertThat(serializer.deserialize("T", stored("{\"customer_name\":\"Ann\"}")))
        .containsExactly(new TypedPayload("T", new Paid("Ann", 7)));
    assertThat(serializer.serialize("T", new Paid("Ann", 7)).schemaVersion()).isEqualTo(2);
    assertThat(serializer.knownTypes()).isEqualTo(Map.of("T", 2));
    assertThat(serializer.typeChanges()).hasSize(2);
    assertThat(serializer.drops("Viewed", 1)).isTrue();
  }

  @Test
  void takesAMapperAndModules() {
    EventSerializer serializer =
        Jackson3EventSerializer.lossless()
            .mapper(
                JsonMapper.builder()
                    .propertyNamingStrategy(
                        tools.jackson.databind.PropertyNamingStrategies.UPPER_CAMEL_CASE)
                    .build())
            .module(new SimpleModule().addSerializer(String.class, new Mask()))
            .build();
    assertThat(serializer.serialize("T", new Any("a"))).isEqualTo(stored("{\"Value\":\"****\"}"));
  }
}
