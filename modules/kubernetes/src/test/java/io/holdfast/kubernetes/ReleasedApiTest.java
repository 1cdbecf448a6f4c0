// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import io.holdfast.test.PublicApi;
import io.holdfast.test.Released;
import org.junit.jupiter.api.Test;

class ReleasedApiTest {
  @Test
  void keepsAllPublicSignatures() throws Exception {
    PublicApi.ofModuleWith(KubernetesNode.class).check(Released.named("api"));
  }
}
