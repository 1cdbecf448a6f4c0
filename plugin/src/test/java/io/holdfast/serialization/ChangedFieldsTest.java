// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static io.holdfast.serialization.Serializers.stored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stored JSON is read by a class whose fields have other names or types. */
class ChangedFieldsTest {
  record Paid(String payee, long cents) {
    public boolean isFree() {
      return cents == 0;
    }
  }

  static final class PaidBean {
    public long cents;
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
  sealed interface Method {}

  record Card(long cents, Set<String> tags) implements Method {}

  record Billed(List<Paid> lines, Method by) {}

  private static void assertUnreadable(
      Serializers jackson, Class<?> type, String json, String... parts) {
    assertThatThrownBy(() -> jackson.read(type, json.replace('\'', '"')), "%s", json)
        .isInstanceOf(SerializationException.class)
        .hasMessageContainingAll(parts);
  }

  private static <T> T read(Serializers jackson, Class<T> type, String json) {
    return jackson.read(type, json.replace('\'', '"'));
  }

  @ParameterizedTest
  @EnumSource
  void aRenamedFieldIsUnreadable(Serializers jackson) {
    String[] parts = {"'amount'", "[cents]", "@JsonAlias", "@JsonIgnoreProperties", "upcaster"};

    assertUnreadable(jackson, Paid.class, "{'amount':500,'payee':'a','free':false}", parts);
    assertUnreadable(jackson, PaidBean.class, "{'amount':500}", parts);
    assertUnreadable(jackson, Billed.class, "{'lines':[{'payee':'a','amount':5}]}", parts);
    assertUnreadable(jackson, Billed.class, "{'by':{'amount':5,'tags':[],'@type':'card'}}", parts);
  }

  record Money(long amount, String currency) {}

  record Charged(long cents, Money fee, Map<String, Long> sums) {}

  record Refunded(long amount, Paid first) {}

  @ParameterizedTest
  @EnumSource
  void anotherFieldOfTheOldNameHidesNoRename(Serializers jackson) {
    String fee = "'fee':{'amount':1,'currency':'EUR'},'sums':{'amount':2}";

    assertUnreadable(jackson, Charged.class, "{'amount':500," + fee + "}", "[cents]");
    assertUnreadable(
        jackson, Refunded.class, "{'amount':1,'first':{'payee':'a','amount':5}}", "[cents]");
    assertThat(read(jackson, Charged.class, "{'cents':7,'amount':500," + fee + "}").cents())
        .isEqualTo(7);
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Noted(long cents, @Nullable String note) {}

  record Aliased(@JsonAlias("amount") long cents) {}

  @JsonIgnoreProperties("amount")
  record Replaced(long cents) {}

  /** To a node that does not know it yet, an added field looks like a removed one. */
  @ParameterizedTest
  @EnumSource
  void anAddedOrRemovedFieldNeedsNothing(Serializers jackson) {
    assertThat(read(jackson, Paid.class, "{'payee':'a','free':true}")).isEqualTo(new Paid("a", 0));
    assertThat(read(jackson, Paid.class, "{'payee':'a','amount':null}"))
        .isEqualTo(new Paid("a", 0));
    assertThat(read(jackson, Paid.class, "{'payee':'a','cents':5,'tax':1}"))
        .isEqualTo(new Paid("a", 5));
    assertThat(read(jackson, Noted.class, "{'cents':5,'tax':1}")).isEqualTo(new Noted(5, null));
    assertThat(read(jackson, Aliased.class, "{'amount':5,'tax':1}")).isEqualTo(new Aliased(5));
    assertThat(read(jackson, Replaced.class, "{'amount':5}")).isEqualTo(new Replaced(0));
    assertUnreadable(jackson, Noted.class, "{'amount':5}", "[cents]");
  }

  record Weighed(int kilos) {}

  @ParameterizedTest
  @EnumSource
  void rejectsAMapWhoseValueWouldChange(Serializers jackson) {
    EventSerializer serializer = jackson.lossless(Weighed.class);

    assertThatThrownBy(() -> serializer.serialize("T", Map.of("kilos", 1.9)))
        .hasMessageContainingAll("1.9", "'/kilos'", "as int", "upcaster");
    assertThat(serializer.deserialize("T", serializer.serialize("T", Map.of("kilos", 2.0))))
        .containsExactly(new TypedPayload("T", new Weighed(2)));
  }

  static final class Changed {
    public int whole;
    public boolean flag;
    public @Nullable Integer boxed;
    public OptionalInt optional = OptionalInt.empty();
    public @Nullable LocalDate day;
    public @Nullable LocalTime time;
    public @Nullable Date date;
    public @Nullable Instant at;
    public @Nullable OffsetDateTime local;
    public Map<Integer, String> towns = Map.of();
    public Set<String> tags = Set.of();
    public Set<Weighed> parcels = Set.of();
    public int[] wholes = {};
    public @Nullable Method by;
  }

  @ParameterizedTest
  @EnumSource
  void readsAnotherTypeOnlyWithoutALoss(Serializers jackson) {
    EventSerializer serializer = jackson.lossless(Changed.class);
    for (String lossy :
        List.of(
            "'whole':null",
            "'whole':''",
            "'whole':'01234'",
            "'flag':2",
            "'optional':1.5",
            "'day':'2026-01-02T03:04:05Z'",
            "'time':'2026-01-02T03:04:05'",
            "'date':'2026-01-02T03:04:05.678901Z'",
            "'at':1767225600000",
            "'local':1767225600000",
            "'day':20260101",
            "'towns':{'01234':'a'}",
            "'parcels':[{'kilos':1},{'kilos':1}]",
            "'tags':['a','a']",
            "'wholes':[1,null]",
            "'by':{'cents':12.99,'@type':'card'}",
            "'by':{'tags':['a','a'],'@type':'card'}")) {
      assertThatThrownBy(() -> serializer.deserialize("T", object(lossy)), "%s", lossy)
          .hasMessageContaining("upcaster");
    }
    for (String lossless :
        List.of(
            "'boxed':null",
            "'boxed':''",
            "'at':1767225600",
            "'at':'+1000000000-12-31T23:59:59.999999999Z'",
            "'date':1767225600000",
            "'towns':{'1234':'a','-1':'b'}",
            "'whole':'1234'",
            "'flag':1",
            "'optional':1.0",
            "'day':'2026-01-02T00:00:00'",
            "'date':'2026-01-02T03:04:05.678Z'",
            "'tags':['a','b']",
            "'parcels':[{'kilos':1,'removed':1},{'kilos':1,'removed':2}]",
            "'by':{'cents':12.00,'tags':['a','b'],'@type':'card'}")) {
      assertThat(serializer.deserialize("T", object(lossless))).as(lossless).hasSize(1);
    }
  }

  private static SerializedPayload object(String fields) {
    return stored("{" + fields.replace('\'', '"') + "}");
  }

  @ParameterizedTest
  @EnumSource
  void readsOtherContentWithoutAClassAsBytes(Serializers jackson) {
    EventSerializer serializer = jackson.lossless(Weighed.class);
    SerializedPayload image = new SerializedPayload("image/png", stored("x").bytes());
    SerializedPayload zipped =
        new SerializedPayload("application/vnd.holdfast.gzip", image.bytes());

    assertThat(serializer.deserialize("Scanned", image).getFirst().payload())
        .isEqualTo(new byte[] {'x'});
    assertThat(serializer.contents("Scanned", image)).map(EventContent::payload).contains(image);
    assertThatThrownBy(() -> serializer.deserialize("T", image)).hasMessageContaining("image/png");
    assertThatThrownBy(() -> serializer.deserialize("Scanned", zipped))
        .hasMessageContaining("gzip");
  }
}
