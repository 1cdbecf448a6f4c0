// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.serialization;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The plugin's {@code NumbersTest} tries all kinds of numbers, without a store. */
class StoredNumbersTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Measured(Map<String, Object> values) {}

  @Test
  void aMapKeepsTheValuesOfWholeFractions() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, "")) {
      TypedStreams<Measured> sensors =
          EventStore.of(cluster.node(0).system(), Measured.class).streams("Sensor", Measured.class);

      get(sensors.append("1", new Measured(Map.of("x", 12345678.0))));
      get(sensors.append("1", new Measured(Map.of("x", -0.0f))));

      assertThat(get(sensors.read("1")).payloads())
          .flatMap(read -> read.values().values())
          .map(value -> ((Number) value).doubleValue())
          .containsExactly(12345678.0, -0.0);
    }
  }
}
