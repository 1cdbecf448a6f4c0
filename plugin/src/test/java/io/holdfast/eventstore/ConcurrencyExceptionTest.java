// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class ConcurrencyExceptionTest {
  @Test
  void blamesNoExpectationThatTheStreamMeets() {
    for (ExpectedVersion met : List.of(ExpectedVersion.any(), ExpectedVersion.streamExists())) {
      assertThat(new ConcurrencyException("Order|17", met, 3, "event id 'a' is taken"))
          .hasMessage("stream 'Order|17' has a conflict at version 3: event id 'a' is taken");
    }
    assertThat(new ConcurrencyException("Order|17", ExpectedVersion.streamExists(), 0, null))
        .hasMessage("stream 'Order|17' was expected to exist, but is at version 0");
  }

  @Test
  void namesTheAttemptsOfACommandAndKeepsTheConflict() {
    var conflict = new ConcurrencyException("Order|17", ExpectedVersion.exactly(4), 7, "100%");

    ConcurrencyException last = conflict.afterAttempts(10);

    assertThat(last)
        .hasMessageStartingWith(conflict.getMessage())
        .hasMessageContainingAll("after 10 attempts;", "withMaxAttempts");
    assertThat(last.streamId()).isEqualTo("Order|17");
    assertThat(last.expected()).isEqualTo(ExpectedVersion.exactly(4));
    assertThat(last.actualVersion()).isEqualTo(7);
    assertThat(last.reason()).contains("100%");
    assertThat(conflict.afterAttempts(1)).hasMessageContaining("after 1 attempt;");
    assertThatIllegalArgumentException().isThrownBy(() -> conflict.afterAttempts(0));
  }
}
