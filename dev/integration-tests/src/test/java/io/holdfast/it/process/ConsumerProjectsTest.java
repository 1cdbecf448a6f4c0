// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.it.fixtures.ConsumerBuild;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds and tests the projects in {@code dev/consumers}, and the example. */
@Tag("slow")
@Tag("tooling")
class ConsumerProjectsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"boot4", "kotlin", "scala"})
  void passesItsTests(String name) throws Exception {
    String output =
        new ConsumerBuild(folder)
            .of(
                "dev/consumers/" + name,
                "test",
                "-Dcassandra=%s:%s"
                    .formatted(
                        CASSANDRA.contactPoint().getHostString(),
                        CASSANDRA.contactPoint().getPort()),
                "-Ddatacenter=" + CASSANDRA.localDatacenter(),
                "-Dkeyspace=" + KEYSPACES.empty());

    assertThat(output).containsPattern("Tests run: [1-9].*Skipped: 0.*ServiceTest");
  }

  /** The example's tests start their own Cassandra. */
  @Test
  void theExamplePassesOnTheSpringBootThatItDeclares() throws Exception {
    String output =
        new ConsumerBuild(folder)
            .ofExample(
                "test",
                "-Dserver.address=127.0.0.1",
                "-Dholdfast.test.cassandra="
                    + System.getProperty("holdfast.test.cassandra", "auto"));

    assertThat(output).containsPattern("Tests run: [1-9].*Skipped: 0.*OrdersApplicationTest");
  }
}
