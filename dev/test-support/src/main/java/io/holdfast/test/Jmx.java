// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** JMX access to Cassandra nodes, on the same port at each node's address. Thread-safe. */
public final class Jmx {
  private final int port = FreePort.on("127.0.0.1");

  /** The JVM options that each node needs. */
  public List<String> jvmOptions() {
    return List.of("-Dholdfast.child.jmx-port=" + port);
  }

  /** Connects to a running node. The caller closes the connection. */
  @SuppressWarnings("BanJNDI") // the server is a child process on loopback
  public JMXConnector connect(InetAddress node) throws IOException {
    return JMXConnectorFactory.connect(
        new JMXServiceURL(
            "service:jmx:rmi:///jndi/rmi://%s:%s/jmxrmi".formatted(node.getHostAddress(), port)));
  }

  /**
   * Runs a full repair of all ranges of a node, and waits for its end.
   *
   * @throws IllegalStateException if the repair has failed
   */
  public void repair(InetAddress node, String keyspace) throws IOException, JMException {
    ObjectName storage = new ObjectName("org.apache.cassandra.db:type=StorageService");
    try (JMXConnector connector = connect(node)) {
      var server = connector.getMBeanServerConnection();
      Object[] repair = {
        server.invoke(
            storage,
            "repairAsync",
            new Object[] {keyspace, Map.of("incremental", "false", "jobThreads", "4")},
            new String[] {String.class.getName(), Map.class.getName()})
      };
      if (repair[0].equals(0)) {
        return; // The keyspace has only one replica.
      }
      String[] types = {"int"};
      String status =
          await()
              .atMost(Patience.LIMIT)
              .until(
                  () -> "" + server.invoke(storage, "getParentRepairStatus", repair, types),
                  now -> now.startsWith("[COMPLETED") || now.startsWith("[FAILED"));
      if (status.startsWith("[FAILED")) {
        throw new IllegalStateException("the repair of %s: %s".formatted(keyspace, status));
      }
    }
  }
}
