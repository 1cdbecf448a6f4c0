// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Names of parameters make more classes readable, and change none that was readable without them.
 */
class ConstructorsTest {
  static class Name {
    public final String text;

    Name(String text) {
      this.text = text;
    }
  }

  static final class Sized extends Name {
    public final int size;

    Sized(String text, int size) {
      super(text);
      this.size = size;
    }
  }

  static final class Delegating {
    public final Map<String, Object> values;

    @JsonCreator
    Delegating(Map<String, Object> values) {
      this.values = values;
    }
  }

  record Cart(List<String> items) {
    public List<String> getDistinct() {
      return items.stream().distinct().toList();
    }
  }

  static final class Filled extends Name {
    private final List<String> all = new ArrayList<>();

    Filled(@JsonProperty("text") String text) {
      super(text);
    }

    public List<String> getItems() {
      return all;
    }
  }

  @ParameterizedTest
  @EnumSource
  void usesTheNamesOfParameters(Serializers jackson) {
    assertThat(jackson.read(Sized.class, jackson.write(new Sized("a", 2))))
        .extracting("text", "size")
        .containsExactly("a", 2);
    assertThat(jackson.read(Name.class, jackson.write(new Name("a"))).text).isEqualTo("a");
  }

  @ParameterizedTest
  @EnumSource
  void stillPassesAWholeValueToOneParameter(Serializers jackson) {
    assertThat(jackson.read(Name.class, "\"a\"").text).isEqualTo("a");
    assertThat(jackson.read(Delegating.class, "{\"a\":1}").values).isEqualTo(Map.of("a", 1));
  }

  @ParameterizedTest
  @EnumSource
  void fillsTheCollectionOfAGetterOnlyIfItMayHoldData(Serializers jackson) {
    Cart cart = new Cart(List.of("a", "a"));
    assertThat(jackson.read(Cart.class, jackson.write(cart))).isEqualTo(cart);
    assertThat(jackson.read(Filled.class, "{\"text\":\"a\",\"items\":[\"b\"]}").getItems())
        .containsExactly("b");
  }
}
