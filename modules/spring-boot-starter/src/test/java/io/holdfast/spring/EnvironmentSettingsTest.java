// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

class EnvironmentSettingsTest {
  private static final KnownSettings KNOWN =
      KnownSettings.in(EnvironmentSettingsTest.class.getClassLoader());

  private final MockEnvironment environment = new MockEnvironment();

  private Config settings() {
    return EnvironmentSettings.read(environment, KNOWN);
  }

  @Test
  void readsTheSettingsOfHoldfastPekkoAndTheDriver() {
    environment
        .withProperty("holdfast.cassandra.keyspace", "orders")
        .withProperty("pekko.loglevel", "DEBUG")
        .withProperty("datastax-java-driver.basic.request.timeout", "3 s")
        .withProperty("holdfast.spring.store", "memory")
        .withProperty("server.port", "8080");

    assertThat(settings().root().unwrapped())
        .isEqualTo(
            Map.of(
                "holdfast", Map.of("cassandra", Map.of("keyspace", "orders")),
                "pekko", Map.of("loglevel", "DEBUG"),
                "datastax-java-driver",
                    Map.of("basic", Map.of("request", Map.of("timeout", "3 s")))));
  }

  @Test
  void readsListsInBothForms() {
    environment
        .withProperty("datastax-java-driver.basic.contact-points", "a:9042, b:9042")
        .withProperty("pekko.cluster.seed-nodes[1]", "pekko://holdfast@b:17355")
        .withProperty("pekko.cluster.seed-nodes[0]", "pekko://holdfast@a:17355");

    assertThat(settings().getStringList("datastax-java-driver.basic.contact-points"))
        .containsExactly("a:9042", "b:9042");
    assertThat(settings().getStringList("pekko.cluster.seed-nodes"))
        .containsExactly("pekko://holdfast@a:17355", "pekko://holdfast@b:17355");
  }

  @Test
  void takesEachListFromOneSource() {
    environment
        .withProperty("pekko.cluster.seed-nodes[0]", "pekko://holdfast@a:17355")
        .withProperty("pekko.cluster.seed-nodes[1]", "pekko://holdfast@b:17355")
        .getPropertySources()
        .addFirst(
            new MapPropertySource(
                "earlier", Map.of("pekko.cluster.seed-nodes[0]", "pekko://holdfast@c:17355")));

    assertThat(settings().getStringList("pekko.cluster.seed-nodes"))
        .containsExactly("pekko://holdfast@c:17355");
  }

  @Test
  void readsKeysWithDots() {
    environment.withProperty("pekko.actor.serialization-bindings[com.example.Order]", "json");

    assertThat(settings().getObject("pekko.actor.serialization-bindings").unwrapped())
        .isEqualTo(Map.of("com.example.Order", "json"));
  }

  @Test
  void readsVariablesThatNameElementsOfLists() {
    environment
        .getPropertySources()
        .addFirst(
            new SystemEnvironmentPropertySource(
                "variables",
                Map.of(
                    "PEKKO_CLUSTER_SEEDNODES_1", "pekko://holdfast@b:17355",
                    "PEKKO_CLUSTER_SEEDNODES_0", "pekko://holdfast@a:17355")));

    assertThat(settings().getStringList("pekko.cluster.seed-nodes"))
        .containsExactly("pekko://holdfast@a:17355", "pekko://holdfast@b:17355");
  }

  /** As YAML has them: {@code pekko.loglevel: OFF}. */
  @Test
  void readsFlags() {
    environment
        .getPropertySources()
        .addFirst(
            new MapPropertySource(
                "yaml", Map.of("pekko.loglevel", false, "holdfast.journal.feed", true)));

    assertThat(settings().getString("pekko.loglevel")).isEqualTo("off");
    assertThat(settings().getBoolean("holdfast.journal.feed")).isTrue();
  }

  @Test
  void readsVariablesThatNameSettings() {
    environment
        .getPropertySources()
        .addFirst(
            new SystemEnvironmentPropertySource(
                "variables",
                Map.of(
                    "HOLDFAST_CASSANDRA_MAX_READ_BYTES", "64 MiB",
                    "HOLDFAST_EVENTSTORE_APPENDTIMEOUT", "20 s",
                    "DATASTAX_JAVA_DRIVER_BASIC_CONTACT_POINTS", "a:9042,b:9042",
                    "HOLDFAST_SERVICE_HOST", "10.0.0.1")));

    assertThat(settings().getConfig("holdfast").root().unwrapped())
        .isEqualTo(
            Map.of(
                "cassandra", Map.of("max-read-bytes", "64 MiB"),
                "event-store", Map.of("append-timeout", "20 s")));
    assertThat(settings().getStringList("datastax-java-driver.basic.contact-points")).hasSize(2);
  }

  @Test
  void resolvesPlaceholders() {
    environment
        .withProperty("tenant", "north")
        .withProperty("holdfast.cassandra.keyspace", "orders_${tenant}");
    assertThat(settings().getString("holdfast.cassandra.keyspace")).isEqualTo("orders_north");

    environment.withProperty("holdfast.cassandra.keyspace", "orders_${region}");
    assertThatThrownBy(this::settings)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("region");
  }
}
