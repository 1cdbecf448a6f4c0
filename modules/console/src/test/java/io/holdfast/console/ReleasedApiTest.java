// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console;

import io.holdfast.test.PublicApi;
import java.util.Map;
import io.holdfast.test.Released;
import org.junit.jupiter.api.Test;
import com.typesafe.config.ConfigFactory;

class ReleasedApiTest {
@Test
void keepsAllPublicSignatures() throws Exception { PublicApi.ofModuleWith(HoldfastConsole.class).check(Released.named("api")); }

@Test
void keepsAllSettings() throws Exception {
Released.named("settings").check(ConfigFactory.defaultReference().withOnlyPath("holdfast.console").entrySet().stream().map(Map.Entry::getKey).toList());
}
}
