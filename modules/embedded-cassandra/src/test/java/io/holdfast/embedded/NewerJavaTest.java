// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import com.datastax.oss.driver.api.core.CqlSession;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a node on the newest Java of this machine, if that is above 17. */
@Tag("slow")
@Tag("tooling")
class NewerJavaTest {
  private static final String FUNCTION =
      "CREATE FUNCTION k.f(x int) CALLED ON NULL INPUT RETURNS int LANGUAGE java AS 'return x;'";

  @Test
  void keepsItsDataAndRunsNoFunctions(@TempDir Path folder) {
    EmbeddedCassandraBuilder builder =
        EmbeddedCassandra.builder().javaHome(newestJava()).heap("512m").dataFolder(folder);
    CheapNodes.JVM_OPTIONS.forEach(builder::jvmOption);
    try (EmbeddedCassandra node = builder.start();
        CqlSession session = Cql.connect(node)) {
      Cql.createTable(session, 1);
      session.execute(session.prepare("INSERT INTO k.t (id) VALUES (?) IF NOT EXISTS").bind(1));
      assertThatThrownBy(() -> session.execute(FUNCTION)).hasMessageContaining("disabled");
    }
    try (EmbeddedCassandra node = builder.start();
        CqlSession session = Cql.connect(node)) {
      assertThat(Cql.ids(session)).containsExactly(1);
    }
  }

  private static Path newestJava() {
    return Stream.concat(
            Stream.of(Path.of(System.getProperty("java.home"))), JavaHomes.candidates())
        .flatMap(NewerJavaTest::javaAt)
        .filter(JavaInstallation::isNewerThanCassandra)
        .max(Comparator.comparingInt(JavaInstallation::feature))
        .map(JavaInstallation::home)
        .orElseGet(() -> abort("no Java above 17 is installed"));
  }

  private static Stream<JavaInstallation> javaAt(Path home) {
    try {
      return Stream.of(JavaInstallation.find(home));
    } catch (EmbeddedCassandraException unsuitable) {
      return Stream.empty();
    }
  }
}
