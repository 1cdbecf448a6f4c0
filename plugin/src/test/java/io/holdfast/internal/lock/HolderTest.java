// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HolderTest {
  /** A change of the lock compares the stored string, so it must come out as it was read. */
  @Test
  void readsAndWritesWhatThePreviousReleaseStores() {
    Map.of(
            "repair",
            Holder.of("repair"),
            "return-to-service",
            Holder.RETURNING,
            "return-to-service --as-of 2027-01-04T03:00:00Z",
            Holder.cutAt(Instant.parse("2027-01-04T03:00:00Z")),
            "return-to-service --as-of 2027-01-04T03:00:00.120Z",
            Holder.cutAt(Instant.parse("2027-01-04T03:00:00.12Z")))
        .forEach((stored, holder) -> {
          assertThat(Holder.decode(stored)).isEqualTo(holder);
          assertThat(holder.encode()).isEqualTo(stored);
        });
  }
}
