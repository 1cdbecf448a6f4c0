// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Configures and starts a node. Every setting has a default that suits tests. Not thread-safe. */
public final class EmbeddedCassandraBuilder {

  static final Duration DEFAULT_START_TIMEOUT = Duration.ofMinutes(10);
  static final String DEFAULT_HEAP = "1g";

  private InetAddress address = NodeSettings.loopback("127.0.0.1");
  private int cqlPort;
  private int storagePort;
  private @Nullable Path dataFolder;
  private String clusterName = "holdfast";
  private String datacenter = "datacenter1";
  private String rack = "rack1";
  private @Nullable Path javaHome;
  private @Nullable Path jars;
  private String heap = DEFAULT_HEAP;
  private Duration startTimeout = DEFAULT_START_TIMEOUT;
  private @Nullable CommitLogSync commitLogSync;
  private boolean disposable;

  private final Map<String, String> overrides = new HashMap<>();
  private final List<String> jvmOptions = new ArrayList<>();

  EmbeddedCassandraBuilder() {}

  /**
   * The address to bind to. Default: 127.0.0.1.
   *
   * @throws IllegalArgumentException if it is not an IPv4 loopback address
   */
  public EmbeddedCassandraBuilder address(String loopbackAddress) {
    this.address = NodeSettings.loopback(loopbackAddress);
    return this;
  }

  /**
   * The port for CQL. Default: 0, any free port. With an existing data folder, the node uses its
   * previous port again if possible.
   */
  public EmbeddedCassandraBuilder cqlPort(int port) {
    this.cqlPort = port;
    return this;
  }

  /** The port for other nodes. Default: 0, any free port. */
  public EmbeddedCassandraBuilder storagePort(int port) {
    this.storagePort = port;
    return this;
  }

  /**
   * The folder for the node's data, configuration and logs. It is created if it does not exist, and
   * kept when the node is closed, so that a later node finds its data there. Default: a temporary
   * folder, which is deleted on close.
   */
  public EmbeddedCassandraBuilder dataFolder(Path folder) {
    this.dataFolder = folder;
    return this;
  }

  /**
   * The name of the cluster. It cannot change for an existing data folder. Default: {@code
   * holdfast}.
   */
  public EmbeddedCassandraBuilder clusterName(String name) {
    this.clusterName = name;
    return this;
  }

  /**
   * The name of the data center. It cannot change for an existing data folder. Default: {@code
   * datacenter1}.
   */
  public EmbeddedCassandraBuilder datacenter(String name) {
    this.datacenter = name;
    return this;
  }

  /**
   * The Java installation that runs the node, version 11, or 17 or later. Default: the system
   * property {@code holdfast.cassandra.java-home}, otherwise the environment variable {@code
   * HOLDFAST_CASSANDRA_JAVA_HOME}, otherwise the Java that runs this code. If that is newer than
   * 17, a Java 17 installation in one of the usual folders, such as {@code /usr/lib/jvm}, is
   * preferred.
   *
   * <p>On Java versions after 17, the node cannot run user-defined functions.
   */
  public EmbeddedCassandraBuilder javaHome(Path home) {
    this.javaHome = home;
    return this;
  }

  /**
   * A folder with another version of Cassandra, 4.1 or later: the {@code cassandra-all} jar and its
   * dependencies. Default: the system property {@code holdfast.cassandra.jars}, otherwise the
   * Cassandra 5.0 that Holdfast bundles.
   */
  public EmbeddedCassandraBuilder jars(Path folder) {
    this.jars = folder;
    return this;
  }

  /**
   * The maximum heap size of the node, such as {@code 512m}; at least 256m. Default: {@code 1g}.
   */
  public EmbeddedCassandraBuilder heap(String size) {
    this.heap = size;
    return this;
  }

  /** How long to wait until the node answers. Default: ten minutes, for slow machines. */
  public EmbeddedCassandraBuilder startTimeout(Duration timeout) {
    this.startTimeout = timeout;
    return this;
  }

  /**
   * When the node acknowledges a write. Default: {@link CommitLogSync#PERIODIC} for a {@link
   * #disposable} node, otherwise {@link CommitLogSync#BATCH}. Holdfast starts on a periodic node
   * that is not disposable only with {@code holdfast.cassandra.require-commitlog-sync = off}.
   */
  public EmbeddedCassandraBuilder commitLogSync(CommitLogSync sync) {
    this.commitLogSync = sync;
    return this;
  }

  /**
   * Changes a setting of {@code cassandra.yaml}, such as {@code hinted_handoff_enabled}. It
   * replaces the value that Holdfast has chosen for small machines.
   *
   * @param value the value in YAML, on one line
   * @throws IllegalArgumentException at start, if the setting is an address, a port or a folder
   */
  public EmbeddedCassandraBuilder setting(String name, String value) {
    overrides.put(name, value);
    return this;
  }

  /**
   * Adds a JVM option for the node, after those that Holdfast has chosen, such as {@code
   * -XX:TieredStopAtLevel=1} for a node that starts often.
   *
   * @throws IllegalArgumentException at start, if the option does not begin with a hyphen
   */
  public EmbeddedCassandraBuilder jvmOption(String option) {
    jvmOptions.add(option);
    return this;
  }

  /**
   * Starts a node for tests that never restart it. {@link EmbeddedCassandra#restart} and a data
   * folder are refused. Such a node starts with two thirds of the work, and creates keyspaces and
   * tables with a fifth of the work. To achieve this, it does not write the schema to disk on every
   * change, tunes the JIT compiler for a short run, and lets idle threads sleep longer. Not
   * suitable for benchmarks. Default: off.
   */
  public EmbeddedCassandraBuilder disposable() {
    this.disposable = true;
    return this;
  }

  /**
   * Starts the node and blocks until it answers a CQL query.
   *
   * @throws IllegalArgumentException if a setting is invalid
   * @throws EmbeddedCassandraException if the node could not be started
   */
  public EmbeddedCassandra start() {
    return EmbeddedCassandra.start(settings(address, Ring.single(address), dataFolder));
  }

  EmbeddedCassandraBuilder rack(String name) {
    this.rack = name;
    return this;
  }

  NodeSettings settings(InetAddress nodeAddress, Ring ring, @Nullable Path folder) {
    return new NodeSettings(
        nodeAddress,
        cqlPort,
        storagePort,
        folder,
        clusterName,
        datacenter,
        rack,
        javaHome,
        jars,
        heap,
        startTimeout,
        commitLogSync == null ? defaultSync() : commitLogSync,
        disposable,
        overrides,
        jvmOptions,
        ring);
  }

  /** Follows the {@linkplain #setting settings}, because only the periodic mode takes a period. */
  private CommitLogSync defaultSync() {
    String mode = overrides.get("commitlog_sync");
    boolean isPeriodic =
        mode == null
            ? disposable || overrides.containsKey("commitlog_sync_period")
            : mode.contains("periodic");
    return isPeriodic ? CommitLogSync.PERIODIC : CommitLogSync.BATCH;
  }
}
