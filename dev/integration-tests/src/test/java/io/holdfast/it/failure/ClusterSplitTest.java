// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.spring.HoldfastAutoConfiguration;
import io.holdfast.spring.HoldfastHealthAutoConfiguration;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Replicas without seed nodes, each of which forms its own cluster. */
@Tag("slow")
@Tag("tooling")
class ClusterSplitTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final String keyspace = KEYSPACES.empty();

  private ApplicationContextRunner replicaOf(String service) {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                HoldfastAutoConfiguration.class, HoldfastHealthAutoConfiguration.class))
        .withPropertyValues(
            TestConfig.PATIENT.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue().unwrapped())
                .toArray(String[]::new))
        .withPropertyValues(
            "spring.application.name=" + service,
            "holdfast.cassandra.keyspace=" + keyspace,
            "datastax-java-driver.basic.contact-points[0]=%s:%s"
                .formatted(
                    CASSANDRA.contactPoint().getHostString(), CASSANDRA.contactPoint().getPort()),
            "datastax-java-driver.basic.load-balancing-policy.local-datacenter="
                + CASSANDRA.localDatacenter());
  }

  private static String problems(ApplicationContext replica) {
    return String.valueOf(
        replica.getBean(HealthIndicator.class).health().getDetails().get("problems"));
  }

  private static String address(ApplicationContext replica) {
    return replica.getBean(ActorSystem.class).address().toString();
  }

  @Test
  void healthNamesTheOtherClusterOfTheSameService() {
    replicaOf("billing")
        .run(billing ->
            replicaOf("desk")
                .run(first -> replicaOf("desk").run(second -> check(billing, first, second))));
  }

  private void check(
      ApplicationContext billing, ApplicationContext first, ApplicationContext second) {
    for (ApplicationContext replica : List.of(billing, first, second)) {
      await()
          .until(
              () -> replica.getBean(HealthIndicator.class).health().getStatus().equals(Status.UP));
    }
    // Each service also has the row of a crashed node.
    for (Row row :
        CASSANDRA.session().execute("SELECT node_id FROM %s.nodes".formatted(keyspace))) {
      UUID id = new UUID(requireNonNull(row.getUuid(0)).getMostSignificantBits(), 1);
      CASSANDRA
          .session()
          .execute(
              "INSERT INTO %s.nodes (node_id, address, members) VALUES (%s, 'crashed', {'crashed'})"
                  .formatted(keyspace, id));
    }

    await()
        .untilAsserted(() -> {
          assertThat(problems(first)).contains("cluster-split", address(second), "seed nodes");
          assertThat(problems(second)).contains("cluster-split", address(first));
        });

    assertThat(problems(first)).doesNotContain(address(billing), "crashed");
    assertThat(problems(billing)).doesNotContain("cluster-split");
  }
}
