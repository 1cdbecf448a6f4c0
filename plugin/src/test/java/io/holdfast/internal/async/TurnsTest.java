// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TurnsTest {
  private final List<String> started = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void goesOnAfterAnErrorAtAStart(boolean startsInOrder) {
    Turns<Runnable> turns = new Turns<>(1, startsInOrder, Runnable::run);
    Runnable first = () -> {};
    Runnable broken =
        () -> {
          throw new StackOverflowError();
        };
    Runnable last = () -> started.add("last");
    List.of(first, broken, last).forEach(turns::add);

    assertThatThrownBy(() -> turns.end(first)).isInstanceOf(StackOverflowError.class);
    turns.end(broken);

    assertThat(started).containsExactly("last");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewJobWaitsForAStartOnlyIfTheOrderMatters(boolean startsInOrder) {
    Turns<Runnable> turns = new Turns<>(2, startsInOrder, Runnable::run);
    Runnable first = () -> {};
    Runnable second = () -> {};
    Runnable third =
        () -> {
          turns.end(second);
          started.add("free: " + turns.isFree());
        };
    List.of(first, second, third).forEach(turns::add);

    turns.end(first);

    assertThat(started).containsExactly("free: " + !startsInOrder);
  }
}
