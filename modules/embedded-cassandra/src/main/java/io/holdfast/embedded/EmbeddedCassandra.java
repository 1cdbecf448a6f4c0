// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import static java.util.Objects.requireNonNull;

import io.holdfast.embedded.EmbeddedCassandraException.Reason;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Cassandra node in a child JVM.
 *
 * <p>Thread-safe. All methods that change the node's state block until the state has changed.
 * {@link #stop}, {@link #restart} and {@link #close} are mutually exclusive. {@link #kill}, {@link
 * #pause} and {@link #resume} take effect immediately, even during another call, so that a test can
 * disturb a node at any moment.
 *
 * <p>The node exits with this JVM. If the JVM exits normally, a shutdown hook terminates the node.
 * If the JVM is killed, the node detects this and exits (on Linux, even if it is paused).
 */
public final class EmbeddedCassandra implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(EmbeddedCassandra.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  /** How often to start a node that does not hear from the others. */
  private static final int MAX_STARTS = 3;

  private final NodeLauncher launcher;
  private final ReentrantLock lifecycle = new ReentrantLock();
  private final CompletableFuture<Integer> death = new CompletableFuture<>();
  private volatile @Nullable NodeProcess process;
  private volatile boolean closed;

  private EmbeddedCassandra(NodeLauncher launcher) {
    this.launcher = launcher;
  }

  /** Configures a node to start. */
  public static EmbeddedCassandraBuilder builder() {
    return new EmbeddedCassandraBuilder();
  }

  /**
   * Starts a node for local development, and blocks until it answers. It writes to disk before it
   * acknowledges a write, and favours fast startup over throughput.
   *
   * @param folder is created if it does not exist. The node uses only the subfolder {@code
   *     embedded-cassandra}, and finds its data there at the next start
   * @throws IllegalArgumentException if the folder's name is blank, or is a host and a port
   * @throws EmbeddedCassandraException if the node could not be started
   */
  public static EmbeddedCassandra startForDevelopment(String folder) {
    if (requireNonNull(folder, "folder").isBlank() || folder.strip().matches("[^/]+:[0-9]+")) {
      throw new IllegalArgumentException(
          "folder = '%s': an embedded Cassandra needs a folder, such as 'data'. For a Cassandra at an address, use SingleNode.start or contact points"
              .formatted(folder));
    }
    Path path = Path.of(folder, "embedded-cassandra").toAbsolutePath();
    log.info("Starting an embedded Cassandra for development, with its data in {}", path);
    return builder()
        .dataFolder(path)
        .jvmOption("-XX:TieredStopAtLevel=1")
        .jvmOption("-XX:ReservedCodeCacheSize=240m")
        .start();
  }

  static EmbeddedCassandra start(NodeSettings settings) {
    NodeLauncher launcher = NodeLauncher.prepare(settings);
    EmbeddedCassandra node = new EmbeddedCassandra(launcher);
    LiveNodes.add(node);
    try {
      node.launch();
      return node;
    } catch (RuntimeException | Error e) {
      node.close();
      throw e;
    }
  }

  /** The address where the node listens for CQL. It stays the same after a restart. */
  public InetSocketAddress contactPoint() {
    return launcher.contactPoint();
  }

  /** The name of the local data center, which a driver needs. */
  public String datacenter() {
    return launcher.settings().datacenter();
  }

  /**
   * The id of the node's process. It changes with a restart.
   *
   * @throws EmbeddedCassandraException if the node is not running
   */
  public long pid() {
    return running().pid();
  }

  /** Whether the node's process is alive, which includes a paused node. */
  public boolean isRunning() {
    NodeProcess current = process;
    return current != null && current.isAlive();
  }

  /**
   * Completes the first time that the node exits on its own, rather than through a method of this
   * class. The value is the exit status of its process: 128 plus the signal number if a signal
   * terminated it.
   */
  public CompletableFuture<Integer> onDeath() {
    return death.copy();
  }

  /** The folder with the node's data, configuration and logs. */
  public Path dataFolder() {
    return launcher.folder().path();
  }

  /** Cassandra's log file. */
  public Path logFile() {
    return launcher.folder().log();
  }

  /**
   * Shuts the node down gracefully: it flushes its tables and leaves its cluster. A paused node is
   * resumed first. A node that does not exit within a minute is killed. Does nothing if the node is
   * not running.
   */
  public void stop() {
    lifecycle.lock();
    try {
      NodeProcess current = process;
      if (current == null || !current.isAlive()) {
        return;
      }
      current.resume();
      current.requestStop();
      if (!current.awaitExit(STOP_TIMEOUT)) {
        log.warn("{} did not end within {}; killing it", this, STOP_TIMEOUT);
        current.kill();
      }
    } catch (InterruptedException e) {
      kill();
      Thread.currentThread().interrupt();
      throw new EmbeddedCassandraException(
          Reason.INTERRUPTED, "Interrupted while stopping " + this + "; it was killed", e);
    } finally {
      lifecycle.unlock();
    }
  }

  /** Kills the node as {@code kill -9} does. Does nothing if the node is not running. */
  public void kill() {
    NodeProcess current = process;
    if (current != null) {
      current.kill();
    }
  }

  /**
   * Freezes the node (SIGSTOP): its connections stay open, but it does not answer.
   *
   * @throws EmbeddedCassandraException if the node is not running
   */
  public void pause() {
    running().pause();
  }

  /**
   * Lets a frozen node continue (SIGCONT). Has no effect on a node that is not frozen.
   *
   * @throws EmbeddedCassandraException if the node is not running
   */
  public void resume() {
    running().resume();
  }

  /**
   * Starts the node again after {@link #stop}, {@link #kill} or a crash, and blocks until it
   * answers a CQL query. The data, address and ports stay the same. A running node is stopped
   * first.
   *
   * @throws EmbeddedCassandraException if the node is closed, {@linkplain
   *     EmbeddedCassandraBuilder#disposable disposable}, or could not be started
   */
  public void restart() {
    if (launcher.settings().disposable()) {
      throw new EmbeddedCassandraException(
          Reason.WRONG_STATE,
          this + " is disposable, and cannot start again; build it without disposable()");
    }
    lifecycle.lock();
    try {
      stop();
      launch();
    } finally {
      lifecycle.unlock();
    }
  }

  /**
   * Replaces the node with an empty one at the same address, and blocks until it answers a CQL
   * query. The new node first copies its share of the data from the other nodes. It gets only the
   * data that its source node has, so repair the other nodes after this one has stopped and before
   * you replace it.
   *
   * @throws EmbeddedCassandraException if the node is the first one of its cluster, through which
   *     the others find the cluster, or the only one; if it is closed; or if it could not be
   *     started
   */
  public void replace() {
    if (launcher.settings().ring().index() == 0) {
      throw new EmbeddedCassandraException(
          Reason.WRONG_STATE,
          this + " is the first node of its cluster, which cannot be replaced; replace another");
    }
    lifecycle.lock();
    try {
      if (closed) { // The folder may belong to another node by now.
        throw new EmbeddedCassandraException(Reason.WRONG_STATE, this + " is closed");
      }
      kill();
      launcher.deleteData();
      launch();
    } finally {
      lifecycle.unlock();
    }
  }

  /**
   * Terminates the node and releases its data folder. A node in a temporary folder is killed, and
   * the folder is deleted. A node in a chosen folder is stopped as by {@link #stop}. Further calls
   * do nothing.
   */
  @Override
  public void close() {
    closed = true;
    if (launcher.folder().isTemporary() || lifecycle.isLocked()) {
      kill(); // So that a start in progress fails now, and not after minutes.
    }
    lifecycle.lock();
    try {
      stop();
    } finally {
      kill();
      launcher.close();
      LiveNodes.remove(this);
      lifecycle.unlock();
    }
  }

  /**
   * Keeps all nodes of this JVM running during JVM shutdown until a stage completes, for at most
   * three minutes. Shutdown hooks run at the same time, and others may still need a node.
   */
  public static void keepAllUntil(CompletionStage<?> end) {
    LiveNodes.keepUntil(end);
  }

  @Override
  public String toString() {
    return "EmbeddedCassandra(" + contactPoint() + ", " + dataFolder() + ")";
  }

  boolean reachesAllNodes() {
    return launcher.probe().reachesAllNodes();
  }

  private void launch() {
    lifecycle.lock();
    try {
      if (closed) {
        throw new EmbeddedCassandraException(Reason.WRONG_STATE, this + " is closed");
      }
      NodeProcess started = launchUntilItAnswers();
      started.onDeath(status -> {
        log.error(launcher.describeDeath(status));
        death.complete(status);
      });
    } finally {
      lifecycle.unlock();
    }
  }

  /**
   * Cassandra ends at start if it does not hear from the other nodes within a few seconds. On a
   * busy machine that happens although they are there, so it is started again, and waits longer.
   */
  private NodeProcess launchUntilItAnswers() {
    for (int start = 1; ; start++) {
      NodeProcess started = launcher.launch(start);
      process = started;
      if (closed) {
        started.kill();
      }
      try {
        launcher.awaitAnswer(started);
        return started;
      } catch (EmbeddedCassandraException e) {
        if (closed) {
          throw new EmbeddedCassandraException(
              e.reason(), this + " was closed during its start, as by Ctrl-C");
        }
        if (start == MAX_STARTS || !launcher.hasMissedOthers()) {
          throw e;
        }
        log.info("{} did not hear from the other nodes in time, and is started again", this);
      }
    }
  }

  private NodeProcess running() {
    NodeProcess current = process;
    if (current == null || !current.isAlive()) {
      throw new EmbeddedCassandraException(
          Reason.WRONG_STATE, this + " does not run; restart() starts it again");
    }
    return current;
  }
}
