// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.query.ToolSystems;
import io.holdfast.test.Patience;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The plugin's class path lacks {@code holdfast-kubernetes}. Nothing here connects. */
class MissingKubernetesModuleTest {
  private static final Config OF_POD =
      ConfigFactory.load(ConfigFactory.parseString("holdfast.kubernetes.enabled = on"));

  private ActorSystem system;

  @AfterEach
  void stop() throws Exception {
    system.terminate();
    Patience.get(system.getWhenTerminated());
  }

  @Test
  void aNodeIsRefused() {
    system = ActorSystem.create("pod", OF_POD);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CassandraStorage.of(system, "holdfast"))
        .withMessageContainingAll("holdfast.kubernetes.enabled", "io.holdfast:holdfast-kubernetes");
  }

  @Test
  void theToolTakesTheConfigurationOfAPod() {
    system = ToolSystems.start(OF_POD, List.of());
    assertThat(CassandraStorage.of(system, "holdfast").keyspace()).isEqualTo("holdfast");
  }
}
