// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CassandraSettingsTest {
  private static Map<String, String> replication(String settings) {
    return CassandraSettings.of(
            ConfigFactory.parseString("holdfast.cassandra.schema." + settings)
                .withFallback(ConfigFactory.load()),
            "holdfast")
        .replication();
  }

  @Test
  void aReplicationThatIsSetHasNothingOfTheDefault() {
    assertThat(replication("create = on")).isEmpty();
    Map<String, String> network = Map.of("class", "NetworkTopologyStrategy", "datacenter1", "3");
    assertThat(replication("replication { class = NetworkTopologyStrategy, datacenter1 = 3 }"))
        .isEqualTo(network);
    assertThat(
            replication(
                """
                replication.class = NetworkTopologyStrategy
                holdfast.cassandra.schema.replication.datacenter1 = "3"
                holdfast.cassandra.schema.replication.replication_factor = null
                """))
        .isEqualTo(network);
    assertThat(
            replication(
                "replication { class = NetworkTopologyStrategy, \"dc.east\" = 3, west = 2 }"))
        .isEqualTo(Map.of("class", "NetworkTopologyStrategy", "dc.east", "3", "west", "2"));
    assertThat(replication("replication { class = NetworkTopologyStrategy, replication_factor=3 }"))
        .isEqualTo(Map.of("class", "NetworkTopologyStrategy", "replication_factor", "3"));
    assertThat(replication("replication { class = SimpleStrategy, replication_factor = 3 }"))
        .isEqualTo(Map.of("class", "SimpleStrategy", "replication_factor", "3"));
    assertThat(replication("replication.replication_factor = 3"))
        .isEqualTo(Map.of("class", "SimpleStrategy", "replication_factor", "3"));
    assertThat(replication("replication.class = SimpleStrategy"))
        .isEqualTo(Map.of("class", "SimpleStrategy", "replication_factor", "1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "replication { datacenter1 = 3 }",
        "replication { class = NetworkTopologyStrategy }",
        "replication { class = NetworkTopologyStrategy, dc.east = 3 }",
        "replication { class = SimpleStrategy, replication_factor = 0 }",
        "replication.replication_factor = 0",
        "replication { class = NetworkTopologyStrategy, datacenter1 = 0 }"
      })
  void refusesAReplicationThatLacksSomething(String settings) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> replication(settings))
        .withMessageContaining("holdfast.cassandra.schema.replication")
        .withMessageContaining("must be");
  }

  @Test
  void refusesAFactorBesideDataCentres() {
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            replication(
                "replication { class = NetworkTopologyStrategy, replication_factor = 1, dc1 = 3 }"))
        .withMessageContainingAll(
            "holdfast.cassandra.schema.replication", "not both", "Name all data centres");
  }

  @Test
  void takesTheLimitsOfWriteGroups() {
    String limits = "max-streams = 3, max-bytes = 4 KiB, max-partial-requests = 5";
    CassandraSettings settings =
        CassandraSettings.of(
            ConfigFactory.parseString("holdfast.advanced.write-groups { %s }".formatted(limits))
                .withFallback(ConfigFactory.load()),
            "holdfast");
    assertThat(settings.maxRequestPartitions()).isEqualTo(3);
    assertThat(settings.maxRequestBytes()).isEqualTo(4_096);
    assertThat(settings.maxPartialRequests()).isEqualTo(5);
  }

  @Test
  void refusesAKeyspaceWhoseNameCqlReserves() {
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            CassandraSettings.of(
                ConfigFactory.parseString("holdfast.cassandra.keyspace = order")
                    .withFallback(ConfigFactory.load()),
                "holdfast"))
        .withMessageContainingAll("holdfast.cassandra.keyspace = 'order'", "reserves");
  }

  /** A second store's section is merged with what the first one sets. */
  @Test
  void aSecondStoreTakesAwayWhatTheFirstOneSets() {
    String first = "replication { class = SimpleStrategy, replication_factor = 1 }";
    String second = "replication { class = NetworkTopologyStrategy, dc1 = 3 }";
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ofSecondStore(first, second))
        .withMessageContainingAll(
            "tenant2.cassandra.schema.replication", "not both", "replication_factor = null");
    assertThat(ofSecondStore(first, second + ", replication.replication_factor = null"))
        .isEqualTo(Map.of("class", "NetworkTopologyStrategy", "dc1", "3"));
    assertThat(ofSecondStore(second, "replication { dc1 = null, dc2 = 3 }"))
        .isEqualTo(Map.of("class", "NetworkTopologyStrategy", "dc2", "3"));
  }

  private static Map<String, String> ofSecondStore(String first, String second) {
    return CassandraSettings.of(
            ConfigFactory.parseString(
                    """
                    holdfast.cassandra.schema { %s }
                    tenant2 = ${holdfast} { cassandra { keyspace = tenant2, schema { %s } } }
                    """
                        .formatted(first, second))
                .withFallback(ConfigFactory.load())
                .resolve(),
            "tenant2")
        .replication();
  }
}
