// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class DelayedPumpTest {
  @Test
  void passesAllBytesInOrderAndNotEarlyWhenTheDelayDrops() throws Exception {
    byte[] sent = new byte[1 << 20];
    new Random(1).nextBytes(sent);
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    Duration delay = Duration.ofMillis(200);
    AtomicReference<Duration> next = new AtomicReference<>(delay);

    long began = System.nanoTime();
    new DelayedPump(() -> next.getAndSet(Duration.ZERO))
        .run(new ByteArrayInputStream(sent), received);

    assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(delay);
    assertThat(received.toByteArray()).isEqualTo(sent);
  }
}
