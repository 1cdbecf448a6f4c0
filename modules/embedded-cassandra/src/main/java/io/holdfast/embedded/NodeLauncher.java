// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import io.holdfast.embedded.EmbeddedCassandraException.Reason;
import io.holdfast.embedded.child.NodeMain;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Starts a node's process and waits until it answers. This can be repeated with the same folder and
 * ports. Calls must not overlap.
 */
final class NodeLauncher implements AutoCloseable {

  private static final long POLL_MILLIS = 100;

  private static final Duration RING_DELAY = Duration.ofSeconds(5);

  /** The exit status of a JVM that ends because of ExitOnOutOfMemoryError. */
  private static final int OUT_OF_MEMORY = 3;

  private final NodeSettings settings;
  private final JavaInstallation java;
  private final List<Path> jars;
  private final NodeFolder folder;
  private final Ports ports;
  private boolean replacing;

  private NodeLauncher(
      NodeSettings settings,
      JavaInstallation java,
      List<Path> jars,
      NodeFolder folder,
      Ports ports) {
    this.settings = settings;
    this.java = java;
    this.jars = jars;
    this.folder = folder;
    this.ports = ports;
  }

  /** Checks everything that can be checked before the process starts, and opens the data folder. */
  static NodeLauncher prepare(NodeSettings settings) {
    JavaInstallation java = JavaInstallation.find(settings.javaHome());
    FunctionSandbox.check(java, settings.overrides());
    List<Path> jars = CassandraJars.find(settings.jars());
    NodeFolder folder = NodeFolder.open(settings.dataFolder());
    try {
      Ports ports = ports(settings, folder);
      ports.requireFree(settings.address());
      return new NodeLauncher(settings, java, jars, folder, ports);
    } catch (RuntimeException | Error e) {
      folder.close();
      throw e;
    }
  }

  private static Ports ports(NodeSettings settings, NodeFolder folder) {
    if (settings.cqlPort() == 0 && settings.storagePort() == 0) {
      Ports remembered = folder.rememberedPorts().orElse(null);
      if (remembered != null && remembered.areFree(settings.address())) {
        return remembered;
      }
    }
    return Ports.choose(List.of(settings.address()), settings.cqlPort(), settings.storagePort());
  }

  NodeSettings settings() {
    return settings;
  }

  NodeFolder folder() {
    return folder;
  }

  InetSocketAddress contactPoint() {
    return new InetSocketAddress(settings.address(), ports.cql());
  }

  CqlProbe probe() {
    return new CqlProbe(contactPoint(), settings.datacenter());
  }

  /** Lets the next start be that of a new node in place of this one. The node must have ended. */
  void deleteData() {
    try {
      folder.deleteData();
    } catch (IOException e) {
      throw new EmbeddedCassandraException(
          Reason.FILES, "Cannot delete the data of a node in " + folder.path() + ": " + e, e);
    }
    replacing = true;
  }

  /**
   * @param start the number of this attempt, from 1; see {@link #hasMissedOthers}
   */
  NodeProcess launch(int start) {
    ports.requireFree(settings.address());
    try {
      ConfigFiles.write(folder, settings, ports);
      FunctionSandbox.prepare(java, folder.file("child"));
      folder.rememberPorts(ports);
      Files.deleteIfExists(folder.output());
      return NodeProcess.start(
          NodeCommand.of(java, jars, folder, settings, replacing, ringDelay(start)),
          folder.path(),
          folder.output());
    } catch (IOException e) {
      throw new EmbeddedCassandraException(
          Reason.FILES, "Cannot write the files of a node in " + folder.path() + ": " + e, e);
    }
  }

  /**
   * How long the node waits for news from the others, if there are others. A start is retried only
   * if that time was too short, so each retry triples it.
   */
  private Duration ringDelay(int start) {
    return settings.ring().nodes() == 1
        ? Duration.ZERO
        : RING_DELAY.multipliedBy((long) Math.pow(3, start - 1));
  }

  /**
   * Blocks until the node answers a query. If it does not, kills it and throws an exception with
   * the reason.
   */
  void awaitAnswer(NodeProcess process) {
    long deadline = System.nanoTime() + settings.startTimeout().toNanos();
    CqlProbe probe = probe();
    try {
      while (!probe.answers()) {
        if (process.awaitExit(Duration.ofMillis(POLL_MILLIS))) {
          throw died(process.exitStatus());
        }
        if (System.nanoTime() > deadline) {
          throw new EmbeddedCassandraException(
              Reason.TIMEOUT,
              "Cassandra at %s did not answer a query within %s. On a slow or busy machine, raise startTimeout of the builder.%s"
                  .formatted(contactPoint(), settings.startTimeout(), LogTail.of(folder)));
        }
      }
    } catch (InterruptedException e) {
      process.kill();
      Thread.currentThread().interrupt();
      throw new EmbeddedCassandraException(
          Reason.INTERRUPTED, "Interrupted while waiting for Cassandra at " + contactPoint(), e);
    } catch (RuntimeException e) {
      process.kill();
      throw e;
    }
  }

  /** Whether the last process ended because it did not hear from the other nodes in time. */
  boolean hasMissedOthers() {
    String output = LogTail.of(folder);
    return output.contains("Unable to contact any seeds")
        || output.contains("Unable to gossip with any peers");
  }

  /** The message for a node that died after it had answered. */
  String describeDeath(int status) {
    return "Cassandra at "
        + contactPoint()
        + " has ended by itself with status "
        + status
        + (status == OUT_OF_MEMORY
            ? ", out of memory: raise its heap (%s), or keep fewer tables"
                .formatted(settings.heap())
            : "")
        + "."
        + LogTail.of(folder);
  }

  private EmbeddedCassandraException died(int status) {
    if (status == NodeMain.FOLDER_IN_USE) {
      return NodeFolder.inUse(folder.path());
    }
    return new EmbeddedCassandraException(
        Reason.NODE_DIED,
        "Cassandra at %s ended with status %s before it answered a query. If the heap (%s) was too small, raise it; if the data folder belongs to another version, choose another.%s"
            .formatted(contactPoint(), status, settings.heap(), LogTail.of(folder)));
  }

  @Override
  public void close() {
    folder.close();
  }
}
