// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import io.holdfast.embedded.CommitLogSync;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraBuilder;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.embedded.EmbeddedCassandraClusterBuilder;
import io.holdfast.test.FreePort;
import io.holdfast.test.TcpRelay;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The embedded Cassandra nodes of a run, perhaps behind a network with a delay. */
public final class CassandraNodes implements AutoCloseable {
  /** The beginning of the nodes' own addresses. The number of a node, from 1, completes it. */
  private static final String OWN = "127.0.0.";

  /** The same for the addresses at which relays take the traffic between the nodes. */
  private static final String BROADCAST = "127.0.1.";

  /** The mode unless a setting names another one. */
  private static final CommitLogSync SYNC = CommitLogSync.PERIODIC;

  private final List<TcpRelay> relays = new ArrayList<>();
  private final boolean hasRelays;
  private final EmbeddedCassandraCluster cluster;

  /** The port to which clients connect, at the address of each node. */
  private final int port;

  private volatile Duration roundTrip;

  /**
   * Starts the nodes.
   *
   * @param roundTrip the time that the network adds to each request and its answer, from clients
   *     and between the nodes; zero for direct connections
   * @param settings as in {@code cassandra.yaml}
   */
  public CassandraNodes(int nodes, Duration roundTrip, Map<String, String> settings) {
    this(nodes, roundTrip, settings, null, List.of());
  }

  /** The same with another Java than the default one, if one is given, and more options for it. */
  public CassandraNodes(
      int nodes,
      Duration roundTrip,
      Map<String, String> settings,
      @Nullable Path javaHome,
      List<String> jvmOptions) {
    this(nodes, roundTrip, /* hasZones= */ false, settings, javaHome, jvmOptions);
  }

  /**
   * @param hasZones whether each node has its own rack. Clients then reach the first node without a
   *     delay
   */
  CassandraNodes(
      int nodes,
      Duration roundTrip,
      boolean hasZones,
      Map<String, String> settings,
      @Nullable Path javaHome,
      List<String> jvmOptions) {
    if (roundTrip.isNegative()) {
      throw new IllegalArgumentException(
          "the round trip is %s; it must not be negative".formatted(roundTrip));
    }
    this.roundTrip = roundTrip;
    hasRelays = hasZones || !roundTrip.isZero();
    EmbeddedCassandraClusterBuilder builder =
        EmbeddedCassandraCluster.builder().nodes(nodes).baseAddress(OWN + 1).heap("2g");
    if (!settings.containsKey("commitlog_sync")) {
      builder.commitLogSync(SYNC);
    }
    if (hasZones) {
      builder.rackPerNode();
    }
    settings.forEach(builder::setting);
    jvmOptions.forEach(builder::jvmOption);
    if (javaHome != null) {
      builder.javaHome(javaHome);
    }
    // The nodes never start again. A flush of the schema would cost seconds for each keyspace.
    builder.jvmOption("-Dcassandra.test.flush_local_schema_changes=false");
    if (hasRelays) {
      int storagePort = FreePort.on(OWN + 1);
      builder.broadcastAddress(BROADCAST + 1).storagePort(storagePort);
      relay(nodes, BROADCAST, storagePort, storagePort, /* isFirstNear= */ false);
    }
    cluster = builder.start();
    int cqlPort = direct().port();
    port = hasRelays ? FreePort.on(OWN + 1) : cqlPort;
    if (hasRelays) {
      relay(nodes, OWN, port, cqlPort, /* isFirstNear= */ hasZones);
    }
  }

  /** One node for a measurement. */
  public static EmbeddedCassandraBuilder single() {
    return EmbeddedCassandra.builder()
        .heap("2g")
        .commitLogSync(SYNC)
        .jvmOption("-Dcassandra.holdfast.disposable=true");
  }

  private void relay(
      int nodes, String network, int listenPort, int targetPort, boolean isFirstNear) {
    for (int node = 1; node <= nodes; node++) {
      boolean isNear = isFirstNear && node == 1;
      relays.add(
          TcpRelay.start(
              new InetSocketAddress(network + node, listenPort),
              new InetSocketAddress(OWN + node, targetPort),
              client ->
                  isNear ? TcpRelay.Connection.plain() : DelayedPump.bothWays(this::roundTrip)));
    }
  }

  public Duration roundTrip() {
    return roundTrip;
  }

  /** Changes the delay of nodes that were started with one, or in zones. */
  public void delay(Duration roundTrip) {
    this.roundTrip = roundTrip;
  }

  /** The address for measured clients. Their JVMs need the {@link #jvmOptions}. */
  public Contact contact() {
    return contact(port);
  }

  /** A keyspace on these nodes, which need not exist yet. */
  public CassandraKeyspace keyspace(String name) {
    return new CassandraKeyspace(contact(), cluster.node(0).dataFolder().toString(), name);
  }

  /** The address without the delay. */
  public Contact direct() {
    return contact(cluster.node(0).contactPoint().getPort());
  }

  private Contact contact(int cqlPort) {
    List<Long> processes = cluster.nodes().stream().map(EmbeddedCassandra::pid).toList();
    return new Contact(OWN + 1, cqlPort, cluster.datacenter(), processes);
  }

  /** Stops a node's process while a load runs. The numbers begin at 0. */
  public <T> T whileFrozen(int node, Duration time, Callable<T> load) throws Exception {
    cluster.awaitAllUp(Duration.ofMinutes(2));
    cluster.node(node).pause();
    CompletableFuture<Void> resumed =
        CompletableFuture.runAsync(
            cluster.node(node)::resume,
            CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS));
    T result = load.call();
    resumed.get(time.toSeconds() + 60, TimeUnit.SECONDS);
    return result;
  }

  /** The options that let a driver reach all nodes with the delay. */
  public List<String> jvmOptions() {
    return hasRelays ? RelayTranslator.jvmOptions(port) : List.of();
  }

  @Override
  public void close() {
    cluster.close();
    relays.forEach(TcpRelay::close);
  }
}
