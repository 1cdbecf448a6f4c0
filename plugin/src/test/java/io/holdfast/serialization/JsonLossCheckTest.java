// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static io.holdfast.serialization.Serializers.stored;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.internal.serialization.StrictWrites;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Losses of the first write, which a comparison of JSON with JSON cannot see. */
class JsonLossCheckTest {
  static class Bill {
    public String id = "17";
    public @Nullable Long paid;

    @JsonIgnore
    public boolean isPaid() {
      return paid != null;
    }
  }

  static final class Invoice extends Bill {
    @Override
    public boolean equals(Object other) {
      return other instanceof Invoice invoice && Objects.equals(paid, invoice.paid);
    }

    @Override
    public int hashCode() {
      return Objects.hashCode(paid);
    }
  }

  record Any(Object value) {}

  @SuppressWarnings("ArrayRecordComponent")
  record Scanned(byte[] image, Set<String> tags) {}

  private static Bill paid(Bill bill) {
    bill.paid = 500L;
    return bill;
  }

  @ParameterizedTest
  @EnumSource
  void rejectsALossAfterAPayloadWithTheSameJsonHasPassed(Serializers jackson) {
    EventSerializer serializer = jackson.lossless(Invoice.class);
    serializer.serialize("T", new Invoice());
    assertThatThrownBy(() -> serializer.serialize("T", paid(new Invoice())))
        .isInstanceOf(SerializationException.class)
        .hasMessageContainingAll("would lose", "@JsonIgnore", "allowLoss")
        .hasMessageNotContaining("500");
  }

  @ParameterizedTest
  @EnumSource
  void rejectsALossOfAClassWithoutEquals(Serializers jackson) {
    assertThatThrownBy(() -> jackson.lossless(Bill.class).serialize("T", paid(new Bill())))
        .hasMessageContaining("would lose");
  }

  @ParameterizedTest
  @EnumSource
  void acceptsAPayloadWhoseCopiesAreNeverEqual(Serializers jackson) {
    assertThat(
            jackson
                .lossless(Scanned.class)
                .serialize("T", new Scanned(new byte[] {1}, Set.of("b", "a"))))
        .isEqualTo(stored("{\"image\":\"AQ==\",\"tags\":[\"a\",\"b\"]}"));
  }

  @Test
  void acceptsALossThatIsAllowed() throws Exception {
    EventSerializer serializer =
        JsonEventSerializer.lossless().allowLoss(Bill.class).register("T", Invoice.class).build();

    assertThat(StrictWrites.during(() -> serializer.serialize("T", paid(new Invoice()))))
        .isEqualTo(stored("{\"id\":\"17\"}"));
  }

  static final class Labelled {
    public Object value = 5L;
    private @Nullable String label;

    public String label() {
      label = "computed";
      return label;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Labelled that
          && value.equals(that.value)
          && Objects.equals(label, that.label);
    }

    @Override
    public int hashCode() {
      return value.hashCode();
    }
  }

  @Test
  void findsALossAlthoughAnAccessorChangesTheCopy() {
    EventSerializer serializer = Serializers.JACKSON_2.lossless(Labelled.class);
    Labelled state = new Labelled();
    assertThat(state.label()).isEqualTo("computed");
    for (int i = 0; i < 2; i++) { // The second time, the shape is known.
      assertThatThrownBy(() -> StrictWrites.during(() -> serializer.serialize("T", state)))
          .hasMessageContaining("would lose something");
    }
  }

  record Received(
      Map<String, Object> map, JsonNode tree, tools.jackson.databind.JsonNode treeOfJackson3) {}

  /** It has no {@code equals}, so its fields are compared. */
  static final class Wrapped {
    public @Nullable Received request;
  }

  private static Received received(String json) throws IOException {
    ObjectMapper web = new ObjectMapper();
    return new Received(
        web.readValue(json, new TypeReference<Map<String, Object>>() {}),
        web.readTree(json),
        new tools.jackson.databind.ObjectMapper().readTree(json));
  }

  @ParameterizedTest
  @EnumSource
  void keepsTheFractionsOfAWebRequest(Serializers jackson) throws IOException {
    for (String kg : List.of("2", "1.5", "2.0", "0.1", "0.0001", "1e21", "-0.0")) {
      Wrapped wrapped = new Wrapped();
      wrapped.request = received("{\"kg\": %1$s, \"parts\": [{\"kg\": %1$s}]}".formatted(kg));

      for (Received read :
          List.of(
              jackson.read(Received.class, jackson.write(wrapped.request)),
              requireNonNull(jackson.read(Wrapped.class, jackson.write(wrapped)).request))) {
        assertThat(
                List.of(
                    ((Number) requireNonNull(read.map().get("kg"))).doubleValue(),
                    read.tree().at("/parts/0/kg").doubleValue(),
                    read.treeOfJackson3().get("kg").doubleValue()))
            .containsOnly(Double.valueOf(kg));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void namesTheFieldOfALossBesideAFraction(Serializers jackson) {
    record Parcel(Object kg, Any label) {}
    for (Object lost : List.of(5L, Set.of("a"), Optional.of("a"), Map.of(1, "a"), Instant.EPOCH)) {
      Any label = new Any(Map.of("secret", lost));
      assertThatThrownBy(() -> jackson.write(new Parcel(1.5, label)))
          .hasMessageContainingAll("would lose", "'label.value'")
          .hasMessageNotContaining("secret");
    }
  }

  /** It would come back as the string "Infinity". */
  @ParameterizedTest
  @EnumSource
  void rejectsAnInfinityInATree(Serializers jackson) throws IOException {
    record Weighed(JsonNode tree) {}
    Weighed weighed = new Weighed(new ObjectMapper().readTree("{\"kg\": [1e999]}"));

    assertThatThrownBy(() -> jackson.write(weighed)).isInstanceOf(SerializationException.class);
  }

  /** The decider's code would get a {@code BigDecimal} where it has put a {@code Double}. */
  @ParameterizedTest
  @EnumSource
  void aSnapshotMustKeepTheClassOfAFraction(Serializers jackson) {
    assertThatThrownBy(() -> StrictWrites.during(() -> jackson.write(new Any(1.5))))
        .hasMessageContaining("would lose");
  }

  /** The members that Lombok generates for {@code @Value}. Jackson writes {@code xposition}. */
  static final class Moved {
    private final int xPosition;

    private final String name;

    Moved(int xPosition, String name) {
      this.xPosition = xPosition;
      this.name = name;
    }

    public int getXPosition() {
      return xPosition;
    }

    public String getName() {
      return name;
    }
  }

  static final class MovedAsAdvised {
    @JsonProperty("xPosition")
    private final int xPosition;

    private final String name;

    MovedAsAdvised(int xPosition, String name) {
      this.xPosition = xPosition;
      this.name = name;
    }

    public int getXPosition() {
      return xPosition;
    }

    public String getName() {
      return name;
    }
  }

  @Test
  void advisesANameForAFieldWhoseGetterJacksonNamesDifferently() {
    for (Serializers jackson : Serializers.values()) {
      assertThatThrownBy(() -> jackson.write(new Moved(5, "a")))
          .hasMessageContaining("@JsonProperty(\"xPosition\")")
          .hasMessageNotContaining("a getter");
      String json = jackson.write(new MovedAsAdvised(5, "a"));
      assertThat(jackson.read(MovedAsAdvised.class, json).getXPosition()).isEqualTo(5);
    }
  }
}
