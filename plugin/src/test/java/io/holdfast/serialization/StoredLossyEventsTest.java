// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static io.holdfast.serialization.Serializers.stored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.annotation.JsonSerialize;

/** Stored JSON stays readable, even if the serializer would refuse to write its payload. */
class StoredLossyEventsTest {
  record Paid(Object cents) {}

  @ParameterizedTest
  @EnumSource
  void readsAValueThatHasLostItsClass(Serializers jackson) {
    assertThatThrownBy(() -> jackson.write(new Paid(5L))).hasMessageContaining("would lose");

    assertThat(jackson.read(Paid.class, "{\"cents\":5}")).isEqualTo(new Paid(5));
  }

  /** No copy has the value of its hidden field. */
  static final class Noted {
    private static int created;

    public String code = "";
    private final int number = ++created;

    @Override
    public String toString() {
      return code + number;
    }
  }

  @ParameterizedTest
  @EnumSource
  void readsAnObjectThatHasLostAField(Serializers jackson) {
    String json = "{\"code\":\"v\"}";
    assertThatThrownBy(() -> jackson.write(new Noted())).hasMessageContaining("'number'");

    assertThat(jackson.read(Noted.class, json).code).isEqualTo("v");
    assertThat(jackson.lossless(Noted.class).contents("T", stored(json)))
        .map(EventContent::payload)
        .containsExactly(stored(json));
  }

  record Card(@JsonSerialize(using = Jackson3Test.Mask.class) String pin) {}

  record Wallet(List<Card> cards) {}

  @Test
  void readsWhatJackson2WroteWithoutTheAnnotationsOfJackson3() {
    SerializedPayload json = stored("{\"cards\":[{\"pin\":\"1234\"}]}");
    Wallet wallet = new Wallet(List.of(new Card("1234")));
    EventSerializer serializer =
        JsonEventSerializer.lossless().allowJackson3Annotations().register(Wallet.class).build();

    assertThat(serializer.deserialize("Wallet", json))
        .containsExactly(new TypedPayload("Wallet", wallet));
    assertThat(serializer.serialize("Wallet", wallet)).isEqualTo(json);
  }
}
