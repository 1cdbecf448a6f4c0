// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.fence.LastBatch.Evidence;
import io.holdfast.internal.fence.LastBatch.Verdict;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LastBatchTest {
  @Test
  void anotherWriterWithTheSameEpochSettlesNothing() {
    StreamOwnership own = StreamOwnership.createdBy(new Owner(new UUID(0, 1), 7));
    StreamOwnership other = StreamOwnership.createdBy(new Owner(new UUID(0, 2), 7));
    LastBatch batch = new LastBatch("s", own.owner(), 7, /* transaction= */ null);

    assertThat(batch.verdict(own, Evidence.NONE, Optional.of(own))).isEqualTo(Verdict.SETTLED);
    assertThat(batch.verdict(own, Evidence.NONE, Optional.of(other))).isEqualTo(Verdict.IN_DOUBT);
    assertThat(batch.verdict(other, Evidence.NONE, Optional.of(own))).isEqualTo(Verdict.IN_DOUBT);
  }
}
