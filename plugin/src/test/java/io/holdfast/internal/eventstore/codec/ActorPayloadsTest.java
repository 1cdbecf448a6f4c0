// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

class ActorPayloadsTest {
  @JsonNaming(SnakeCaseStrategy.class)
  record Paid(long amountCents) {}

  @Test
  void writesAnEventWhoseClassIsAnnotatedForJackson3() {
    assertThat(new ActorPayloads().serialize("Paid", new Paid(5)).bytes().utf8String())
        .isEqualTo("{\"amountCents\":5}");
  }
}
