// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import static org.awaitility.Awaitility.await;

import io.holdfast.benchmarks.database.CassandraOptions;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraBuilder;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.embedded.EmbeddedCassandraClusterBuilder;
import io.holdfast.embedded.JoiningNode;
import io.holdfast.test.FreePort;
import io.holdfast.test.Jmx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;

/** The Cassandra nodes of {@code ./benchmark week}: durable, and with Cassandra's own timeouts. */
final class WeekCassandra implements AutoCloseable {
  private static final String NETWORK = "127.0.0.";
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  /** The embedded Cassandra raises these by default, which would hide what a pause does. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "read_request_timeout", "5s",
          "range_request_timeout", "10s",
          "write_request_timeout", "2s",
          "cas_contention_timeout", "1s",
          "request_timeout", "10s",
          "phi_convict_threshold", "8");

  private final Map<String, String> settings = CassandraOptions.settingsOf("group");
  private final List<String> jvmOptions =
      new ArrayList<>(
          List.of(
              // The second compiler would keep both cores of a small machine busy for minutes.
              "-XX:TieredStopAtLevel=1",
              "-XX:ReservedCodeCacheSize=240m",
              // An idle node wakes up less often.
              "-Dcassandra.approximate_time_precision_ms=20",
              "-Dholdfast.child.timer-slack-micros=400"));
  private final List<EmbeddedCassandra> nodes = new ArrayList<>();
  private final Jmx jmx = new Jmx();
  private final int storagePort = FreePort.on(NETWORK + 1);
  private final Path folder;
  private final EmbeddedCassandraCluster cluster;

  /**
   * Starts three nodes.
   *
   * @param folder gets their logs at the end
   */
  WeekCassandra(Path folder) {
    this.folder = folder;
    settings.putAll(DEFAULTS);
    jvmOptions.addAll(jmx.jvmOptions());
    EmbeddedCassandraClusterBuilder builder =
        EmbeddedCassandraCluster.builder().storagePort(storagePort).startTimeout(START_TIMEOUT);
    settings.forEach(builder::setting);
    jvmOptions.forEach(builder::jvmOption);
    cluster = builder.start();
    nodes.addAll(cluster.nodes());
  }

  /** The node at this position, from 0. */
  EmbeddedCassandra node(int index) {
    return nodes.get(index);
  }

  Contact contact() {
    return new Contact(
        NETWORK + 1,
        node(0).contactPoint().getPort(),
        cluster.datacenter(),
        cluster.nodes().stream().map(EmbeddedCassandra::pid).toList());
  }

  /** Starts a node that has ended, and waits until all see each other as up. */
  void restart(int index) {
    node(index).restart();
    for (EmbeddedCassandra node : nodes) {
      await().atMost(START_TIMEOUT).until(() -> liveNodes(node) == nodes.size());
    }
  }

  /** Asks as {@code nodetool status} does. A new CQL session each time would add much load. */
  private int liveNodes(EmbeddedCassandra node) throws IOException, JMException {
    ObjectName storage = new ObjectName("org.apache.cassandra.db:type=StorageService");
    try (JMXConnector connector = jmx.connect(node.contactPoint().getAddress())) {
      return ((List<?>) connector.getMBeanServerConnection().getAttribute(storage, "LiveNodes"))
          .size();
    }
  }

  /** Before the bootstrap, each node has all ranges. */
  void repair(String keyspace) throws IOException, JMException {
    jmx.repair(node(0).contactPoint().getAddress(), keyspace);
  }

  void bootstrap() throws IOException {
    EmbeddedCassandraBuilder builder =
        EmbeddedCassandra.builder()
            .cqlPort(contact().port())
            .storagePort(storagePort)
            .startTimeout(START_TIMEOUT);
    settings.forEach(builder::setting);
    jvmOptions.forEach(builder::jvmOption);
    EmbeddedCassandra joined = JoiningNode.bootstrap(cluster, builder, NETWORK + 4);
    nodes.add(joined);
    if (!Files.readString(joined.logFile()).contains("Bootstrap completed")) {
      throw new IllegalStateException("the fourth node has started without a bootstrap");
    }
  }

  @Override
  public void close() {
    try {
      for (int i = 0; i < nodes.size(); i++) {
        Files.copy(node(i).logFile(), folder.resolve("cassandra-%s.log".formatted(i + 1)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      nodes.forEach(EmbeddedCassandra::close);
    }
  }
}
