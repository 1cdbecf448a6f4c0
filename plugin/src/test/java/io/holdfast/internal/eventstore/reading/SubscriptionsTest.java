// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SubscriptionsTest {
  /** Otherwise, a source that needs 100 ms to fail would be restarted several times a second. */
  @Test
  void pausesGrowAlsoIfAttemptsFailSlowly() {
    assertThat(Subscriptions.BACKOFF.maxRestartsWithin().toMillis())
        .isGreaterThanOrEqualTo(Subscriptions.BACKOFF.maxBackoff().toMillis());
    assertThat(Subscriptions.BACKOFF.maxRestarts()).isEqualTo(Integer.MAX_VALUE);
  }
}
