// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.test.Patience;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.cassandra.CassandraAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** {@code holdfast.spring.embedded-cassandra-folder}. */
@Tag("replicas")
class DevelopmentCassandraTest {
  @TempDir private Path folder;

  private ApplicationContextRunner application() {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                HoldfastAutoConfiguration.class, CassandraAutoConfiguration.class))
        .withPropertyValues(
            "spring.cassandra.keyspace-name=orders",
            "holdfast.spring.embedded-cassandra-folder=" + folder,
            "holdfast.cassandra.keyspace=orders");
  }

  /** Has the default timeouts, so it runs alone. */
  @Test
  @Tag("slow")
  @Tag("alone")
  void storesInTheFolderAndEndsWithTheApplication() {
    List<ProcessHandle> before = ProcessHandle.current().children().toList();
    application()
        .run(context -> {
          EventStore store = context.getBean(EventStore.class);
          Patience.get(store.append(AppendEventInput.of("Order|17", "Noted", "text")));

          assertThat(context.getBean(CqlSession.class).execute("SELECT * FROM events").all())
              .hasSize(1);
          application()
              .run(second -> assertThat(second).getFailure().hasMessageContaining("is in use"));
        });

    assertThat(folder.resolve("embedded-cassandra/data/orders")).isNotEmptyDirectory();
    assertThat(ProcessHandle.current().children()).isSubsetOf(before);
  }

  @ParameterizedTest
  @CsvSource({
    "spring.cassandra.contact-points=127.0.0.1:1, spring.cassandra.contact-points",
    "spring.cassandra.contactPoints[0]=127.0.0.1:1, spring.cassandra.contact-points",
    "spring.cassandra.config=classpath:reference.conf, spring.cassandra.config",
    "datastax-java-driver.basic.contact-points=127.0.0.1:1, basic.contact-points",
    "pekko.cluster.seed-nodes=pekko://holdfast@127.0.0.1:1, seed-nodes"
  })
  void refusesTheSettingsOfADeployment(String property, String named) {
    application()
        .withPropertyValues(property)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContainingAll(named, "In production, remove"));

    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void namesTheMissingArtifact() {
    application()
        .withClassLoader(new FilteredClassLoader("io.holdfast.embedded"))
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("holdfast-embedded-cassandra"));
  }

  @Test
  void leavesTheStoresOfTestsAlone() {
    application()
        .withPropertyValues("holdfast.spring.store=memory")
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(folder).isEmptyDirectory();
  }
}
