// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import io.holdfast.test.PublicApi;
import io.holdfast.test.Released;
import org.junit.jupiter.api.Test;

class ReleasedApiTest {
  @Test
  void keepsAllPublicSignatures() throws Exception {
    PublicApi.ofModuleWith(KafkaPublisher.class).check(Released.named("api"));
  }
}
