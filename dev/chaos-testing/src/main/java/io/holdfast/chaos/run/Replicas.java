// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.embedded.EmbeddedCassandraClusterBuilder;
import io.holdfast.embedded.EmbeddedCassandraException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The Cassandra nodes of a run, each with a replica of everything. */
final class Replicas implements AutoCloseable {
  private static final int FIRST = 81;

  /** Three nodes may start at once, beside all that runs on a small machine. */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

  /**
   * More than Cassandra's default of 32: a thread waits until its write is on disk, and all writes
   * that wait are synced together.
   */
  private static final String CONCURRENT_WRITES = "128";

  /** Where a projection keeps its places; its own way to create them makes one replica. */
  private static final List<String> PROJECTION_TABLES =
      List.of(
          "CREATE KEYSPACE pekko_projection WITH replication = {'class': 'NetworkTopologyStrategy', '%s': %d}",
          "CREATE TABLE pekko_projection.offset_store (projection_name text, partition int, projection_key text, offset text, manifest text, last_updated timestamp, PRIMARY KEY ((projection_name, partition), projection_key))",
          "CREATE TABLE pekko_projection.projection_management (projection_name text, partition int, projection_key text, paused boolean, last_updated timestamp, PRIMARY KEY ((projection_name, partition), projection_key))");

  private final EmbeddedCassandraCluster cluster;
  private final PeerLinks peers;
  private final RateLimit rateLimit;

  private Replicas(EmbeddedCassandraCluster cluster, PeerLinks peers, RateLimit rateLimit) {
    this.cluster = cluster;
    this.peers = peers;
    this.rateLimit = rateLimit;
  }

  /**
   * Starts them.
   *
   * @param links what goes from one to the other
   */
  static Replicas start(RunSettings settings, Links links) {
    int count = settings.replicas();
    PeerLinks peers = new PeerLinks(count, FIRST, links);
    try {
      EmbeddedCassandraClusterBuilder builder =
          EmbeddedCassandraCluster.builder()
              .nodes(count)
              .baseAddress("127.0.0." + FIRST)
              .broadcastAddress(peers.firstAddress())
              .storagePort(peers.port())
              .heap(settings.heap())
              .startTimeout(START_TIMEOUT)
              .commitLogSync(settings.planted().commitLogSync())
              .setting("concurrent_writes", CONCURRENT_WRITES)
              // By default, a node reads the time every 2 ms, with a tenth of all its work.
              .jvmOption("-Dcassandra.approximate_time_precision_ms=20")
              // Idle workers look for requests every 60 µs, with a fifth of it.
              .jvmOption("-Dholdfast.child.timer-slack-micros=400");
      if (settings.racks()) {
        builder.rackPerNode();
      }
      settings.jvmOptions().forEach(builder::jvmOption);
      settings.cassandraSettings().forEach(builder::setting);
      RateLimit rateLimit = new RateLimit();
      rateLimit.configure(builder);
      EmbeddedCassandraCluster cluster = builder.start();
      cluster.nodes().forEach(node -> Priority.lower(node.pid()));
      return new Replicas(cluster, peers, rateLimit);
    } catch (RuntimeException e) {
      peers.close();
      throw e;
    }
  }

  /** Waits until a node can be reached. */
  CqlSession connect() {
    return CqlSession.builder()
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withBoolean(DefaultDriverOption.RECONNECT_ON_INIT, true)
                .withInt(DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0)
                .withInt(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 1)
                .build())
        .addContactPoints(contactPoints())
        .withLocalDatacenter(cluster.datacenter())
        .build();
  }

  void createTablesOfProjections() {
    try (CqlSession session = connect()) {
      PROJECTION_TABLES.forEach(statement ->
          session.execute(
              SimpleStatement.newInstance(
                      String.format(Locale.ROOT, statement, cluster.datacenter(), count()))
                  .setTimeout(Duration.ofMinutes(1))));
    }
  }

  /** The version of Cassandra. */
  String version() {
    try (CqlSession session = connect()) {
      return session.getMetadata().getNodes().values().stream()
          .map(node -> String.valueOf(node.getCassandraVersion()))
          .findAny()
          .orElseThrow();
    }
  }

  /**
   * Kills a node, repairs the other two, and starts an empty node in its place, which copies its
   * data from them. Not for the node with place 0.
   */
  void replace(int index) throws InterruptedException {
    node(index).kill();
    try (CqlSession session = connect()) {
      FullRead.run(session);
    }
    try {
      node(index).replace();
    } catch (EmbeddedCassandraException e) {
      // The others could not be reached for a while.
      node(index).replace();
    }
    Priority.lower(node(index).pid());
  }

  /** Lets a node refuse most requests of its clients as overloaded, or ends that. */
  void overload(int index, boolean on) {
    rateLimit.set(node(index), on);
  }

  /**
   * Kills all nodes at the same time. Each kill waits for its node's end, and meanwhile the others
   * would save their last writes. So each has a thread.
   */
  void killAll() {
    Executor ownThread = task -> new Thread(task, "kill").start();
    cluster.nodes().stream()
        .map(node -> CompletableFuture.runAsync(node::kill, ownThread))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Waits until each node reaches all others; false if that takes over half a minute. */
  boolean awaitAllUp() {
    try {
      cluster.awaitAllUp(Duration.ofSeconds(30));
      return true;
    } catch (EmbeddedCassandraException e) {
      return false;
    }
  }

  int count() {
    return cluster.nodes().size();
  }

  /** The node with that place, from 0. */
  EmbeddedCassandra node(int index) {
    return cluster.node(index);
  }

  /** How the node with that place is called in a history. */
  static String name(int index) {
    return "cassandra-" + (index + 1);
  }

  /** Where the nodes listen for CQL. */
  List<InetSocketAddress> contactPoints() {
    return cluster.contactPoints();
  }

  /** The settings that all applications need, but for where the nodes are. */
  String settings() {
    return """
    holdfast.cassandra.schema.replication."%s" = %s
    datastax-java-driver.basic.load-balancing-policy.local-datacenter = "%s"
    """
        .formatted(cluster.datacenter(), count(), cluster.datacenter());
  }

  @Override
  public void close() {
    cluster.close();
    peers.close();
  }
}
