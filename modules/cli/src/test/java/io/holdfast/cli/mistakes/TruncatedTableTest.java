// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.testkit.CassandraExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A table is truncated under a running node, and there is no backup. */
@Tag("slow")
@Tag("cli")
class TruncatedTableTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Scene scene = new Scene(CASSANDRA);

  @ParameterizedTest
  @CsvSource({
    "events, `holdfast return-to-service`, return-to-service --yes --force, 1",
    "streams, the table streams is empty, return-to-service --yes, 3",
    "transactions, `holdfast return-to-service`, return-to-service --yes, 3"
  })
  void oneCommandEndsIt(String table, String error, String command, long nextVersion)
      throws Exception {
    try (Application node = scene.start()) {
      node.append("a", 2);
      scene.execute("TRUNCATE KS." + table);
      await()
          .until(() -> {
            node.store().getStreamVersion("a"); // An idle node looks only once a minute.
            return scene.rows("settings").toString().contains("truncated");
          });
    }
    Scene.assertRefused(scene.start(), error);

    scene.run(0, command);

    try (Application node = scene.start()) {
      assertThat(node.append("a", 1)).isEqualTo(nextVersion);
    }
  }
}
