// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import com.datastax.oss.driver.api.core.CqlSession;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The single node of this JVM, from its first use to the end of the JVM. The node outlives test
 * plans, because Surefire runs a test plan for each class if it forks several JVMs. This class
 * needs no shutdown hook: embedded nodes and Testcontainers have their own.
 *
 * <p>Thread-safe. Callers wait while the node is starting.
 */
final class SharedCassandra {

  static final SharedCassandra INSTANCE =
      new SharedCassandra(settings -> NodeStarter.create().start(settings));

  private final ReentrantLock lock = new ReentrantLock();
  private final Function<TestSettings, CassandraNode> starter;
  private @Nullable TestSettings settings;
  private @Nullable CassandraNode node;
  private @Nullable CqlSession session;
  private @Nullable RuntimeException failure;

  SharedCassandra(Function<TestSettings, CassandraNode> starter) {
    this.starter = starter;
  }

  /**
   * Selects the source of the node. Without this call, the system properties decide.
   *
   * @throws IllegalStateException if a node from another source is already running
   */
  void configure(TestSettings chosen) {
    lock.lock();
    try {
      if (node != null
          && chosen.source() != CassandraSource.AUTO
          && chosen.source() != node.source()) {
        throw new IllegalStateException(
            "%s = %s comes too late: a static initialiser or an earlier test plan of this JVM has started a node already (source: %s). Set it as a system property instead of a JUnit configuration parameter"
                .formatted(CassandraSource.PROPERTY, chosen.source(), node.source()));
      }
      settings = chosen;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the node. The first call starts it. */
  CassandraNode node() {
    lock.lock();
    try {
      if (failure != null) {
        throw new IllegalStateException(
            "The tests' Cassandra could not be started before: " + failure.getMessage(), failure);
      }
      if (node == null) {
        node = start();
      } else if (!node.isRunning()) {
        throw new IllegalStateException(
            "The tests' Cassandra at "
                + node.contactPoint()
                + " has died. Its log says why (of an embedded one, the end is in the test's log);"
                + " with some hundred keyspaces its heap of 1 GiB is full: drop those that no test"
                + " needs any more");
      }
      return node;
    } finally {
      lock.unlock();
    }
  }

  /** Returns a session on the node. If a test has closed the session, opens a new one. */
  CqlSession session() {
    lock.lock();
    try {
      CassandraNode running = node();
      if (session == null || session.isClosed()) {
        session = Sessions.open(running.contactPoint(), running.localDatacenter());
      }
      return session;
    } finally {
      lock.unlock();
    }
  }

  private CassandraNode start() {
    try {
      return starter.apply(settings == null ? TestSettings.fromSystemProperties() : settings);
    } catch (RuntimeException e) {
      failure = e;
      throw e;
    } catch (NoClassDefFoundError missing) {
      throw new IllegalStateException(
          "A Cassandra for tests needs the class "
              + missing.getMessage()
              + ". If you depend on holdfast-testkit-in-memory, depend on"
              + " io.holdfast:holdfast-testkit instead",
          missing);
    }
  }
}
