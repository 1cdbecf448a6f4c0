// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Configures and starts a cluster. Not thread-safe. */
public final class EmbeddedCassandraClusterBuilder {

  private static final int MOST_NODES = 9;

  private final EmbeddedCassandraBuilder node = EmbeddedCassandra.builder();
  private int nodes = 3;
  private String baseAddress = "127.0.0.1";
  private @Nullable String broadcastAddress;
  private List<String> datacenters = List.of("datacenter1");
  private boolean hasRackPerNode;
  private int cqlPort;
  private int storagePort;
  private @Nullable Path dataFolder;
  private Duration startTimeout = EmbeddedCassandraBuilder.DEFAULT_START_TIMEOUT;

  EmbeddedCassandraClusterBuilder() {}

  /** The number of nodes, 1–9. Default: 3. */
  public EmbeddedCassandraClusterBuilder nodes(int number) {
    if (number < 1 || number > MOST_NODES) {
      throw new IllegalArgumentException(
          "nodes " + number + " must be between 1 and " + MOST_NODES);
    }
    this.nodes = number;
    return this;
  }

  /**
   * The address of the first node; the other nodes use the addresses after it. Two clusters need
   * different addresses or different ports. Default: 127.0.0.1.
   *
   * @throws IllegalArgumentException if it is not an IPv4 loopback address
   */
  public EmbeddedCassandraClusterBuilder baseAddress(String loopbackAddress) {
    NodeSettings.loopback(loopbackAddress);
    this.baseAddress = loopbackAddress;
    return this;
  }

  /**
   * The address at which the nodes look for the first one; the addresses for the others follow it.
   * Before starting the cluster, run a proxy that listens there on the {@link #storagePort} and
   * forwards traffic to the same port on the node's own address. The proxy can then cut nodes off
   * from each other. Default: their own addresses.
   *
   * @throws IllegalArgumentException if it is not an IPv4 loopback address
   */
  public EmbeddedCassandraClusterBuilder broadcastAddress(String loopbackAddress) {
    NodeSettings.loopback(loopbackAddress);
    this.broadcastAddress = loopbackAddress;
    return this;
  }

  /** The CQL port of all nodes. Default: 0, any port that is free on all addresses. */
  public EmbeddedCassandraClusterBuilder cqlPort(int port) {
    this.cqlPort = port;
    return this;
  }

  /** The port for traffic between the nodes. Default: 0, any port that is free on all addresses. */
  public EmbeddedCassandraClusterBuilder storagePort(int port) {
    this.storagePort = port;
    return this;
  }

  /**
   * The folder for the data of the nodes. Each node has its own folder in it: {@code node-1},
   * {@code node-2} and so on. The folders are kept on close; start a cluster on them with the same
   * number of nodes. Default: temporary folders, which are deleted on close.
   */
  public EmbeddedCassandraClusterBuilder dataFolder(Path folder) {
    this.dataFolder = folder;
    return this;
  }

  /** See {@link EmbeddedCassandraBuilder#clusterName}. */
  public EmbeddedCassandraClusterBuilder clusterName(String name) {
    node.clusterName(name);
    return this;
  }

  /** See {@link EmbeddedCassandraBuilder#datacenter}. */
  public EmbeddedCassandraClusterBuilder datacenter(String name) {
    this.datacenters = List.of(name);
    return this;
  }

  /**
   * Spreads the nodes over these data centers round-robin, and sets the number of nodes to one per
   * data center.
   */
  public EmbeddedCassandraClusterBuilder datacenters(String... names) {
    nodes(names.length);
    this.datacenters = List.of(names);
    return this;
  }

  /**
   * Gives each node its own rack: {@code rack1}, {@code rack2} and so on. This cannot change for an
   * existing data folder. Default: all nodes are in {@code rack1}.
   */
  public EmbeddedCassandraClusterBuilder rackPerNode() {
    this.hasRackPerNode = true;
    return this;
  }

  /** See {@link EmbeddedCassandraBuilder#javaHome}. */
  public EmbeddedCassandraClusterBuilder javaHome(Path home) {
    node.javaHome(home);
    return this;
  }

  /** See {@link EmbeddedCassandraBuilder#jars}. */
  public EmbeddedCassandraClusterBuilder jars(Path folder) {
    node.jars(folder);
    return this;
  }

  /** The maximum heap size of each node. See {@link EmbeddedCassandraBuilder#heap}. */
  public EmbeddedCassandraClusterBuilder heap(String size) {
    node.heap(size);
    return this;
  }

  /** How long to wait for each node. Default: ten minutes. */
  public EmbeddedCassandraClusterBuilder startTimeout(Duration timeout) {
    this.startTimeout = timeout;
    node.startTimeout(timeout);
    return this;
  }

  /** See {@link EmbeddedCassandraBuilder#commitLogSync}. */
  public EmbeddedCassandraClusterBuilder commitLogSync(CommitLogSync sync) {
    node.commitLogSync(sync);
    return this;
  }

  /** See {@link EmbeddedCassandraBuilder#disposable}. */
  public EmbeddedCassandraClusterBuilder disposable() {
    node.disposable();
    return this;
  }

  /** See {@link EmbeddedCassandraBuilder#setting}. */
  public EmbeddedCassandraClusterBuilder setting(String name, String value) {
    node.setting(name, value);
    return this;
  }

  /** See {@link EmbeddedCassandraBuilder#jvmOption}. */
  public EmbeddedCassandraClusterBuilder jvmOption(String option) {
    node.jvmOption(option);
    return this;
  }

  /**
   * Starts the nodes, and blocks until all answer CQL queries and reach each other.
   *
   * @throws IllegalArgumentException if a setting is invalid
   * @throws EmbeddedCassandraException if a node could not be started; then no node is left running
   */
  public EmbeddedCassandraCluster start() {
    List<InetAddress> addresses = addresses(baseAddress);
    List<InetAddress> broadcast =
        broadcastAddress == null ? addresses : addresses(broadcastAddress);
    Ports ports = Ports.choose(addresses, cqlPort, storagePort);
    node.cqlPort(ports.cql()).storagePort(ports.storage());
    List<NodeSettings> settings =
        IntStream.range(0, nodes)
            .mapToObj(index ->
                node.datacenter(datacenters.get(index % datacenters.size()))
                    .rack("rack" + (hasRackPerNode ? index + 1 : 1))
                    .settings(addresses.get(index), new Ring(index, broadcast), folder(index)))
            .toList();
    EmbeddedCassandraCluster cluster = new EmbeddedCassandraCluster(ClusterStart.run(settings));
    try {
      cluster.awaitAllUp(startTimeout);
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  private @Nullable Path folder(int index) {
    return dataFolder == null ? null : dataFolder.resolve("node-" + (index + 1));
  }

  private List<InetAddress> addresses(String first) {
    return IntStream.range(0, nodes).mapToObj(index -> address(first, index)).toList();
  }

  private InetAddress address(String first, int index) {
    byte[] bytes = NodeSettings.loopback(first).getAddress();
    int last = (bytes[3] & 0xff) + index;
    if (last > 254) {
      throw new IllegalArgumentException(
          "address " + first + " leaves no room for " + nodes + " nodes");
    }
    bytes[3] = (byte) last;
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("Four bytes are an address", e);
    }
  }
}
