// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator gives up a data centre, and starts the nodes without a return to service. */
@Tag("slow")
@Tag("cli")
class LostDatacenterTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Scene scene = new Scene(CASSANDRA);

  private Application start() {
    return Application.start(
        ConfigFactory.parseString("holdfast.cassandra.consistency = local-quorum")
            .withFallback(CASSANDRA.config()),
        scene.tool.keyspace());
  }

  @Test
  void noNodeStartsBeforeTheReturnToService(@TempDir Path saved) throws Exception {
    try (Application node = start()) {
      node.append("a", 1);
    }
    scene.execute(
        "UPDATE KS.settings SET value = 'west' WHERE name = 'local-datacenter' IF EXISTS");
    scene.run(0, "switch-datacenter --lost -y");

    Scene.assertRefused(start(), "holdfast return-to-service");
    scene.run(0, "return-to-service -y --save-to " + saved);
    try (Application node = start()) {
      assertThat(node.append("a", 1)).isEqualTo(2);
    }
  }
}
