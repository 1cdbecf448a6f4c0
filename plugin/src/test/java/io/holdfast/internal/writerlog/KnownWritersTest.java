// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class KnownWritersTest {
  private static final Instant START = Instant.parse("2026-01-02T10:00:00Z");
  private static final UUID ID = new UUID(0, 1);

  private final KnownWriters writers = new KnownWriters();

  private boolean add(int minute, OptionalLong end) {
    return writers.add(List.of(new RegisteredWriter(1, ID, START.plusSeconds(60L * minute), end)));
  }

  @Test
  void heartbeatsAreNoChange() {
    assertThat(add(0, OptionalLong.empty())).isTrue();
    assertThat(add(1, OptionalLong.empty())).isFalse();
    assertThat(writers.get(1).lastHeartbeat()).isEqualTo(START.plusSeconds(60));
  }

  @Test
  void aWriterThatHasEndedStaysSo() {
    add(0, OptionalLong.empty());
    assertThat(add(1, OptionalLong.of(9))).isTrue();
    assertThat(add(0, OptionalLong.empty())).isFalse();
    assertThat(writers.isLiving(ID)).isFalse();
    assertThat(writers.get(1).end()).hasValue(9);
  }
}
