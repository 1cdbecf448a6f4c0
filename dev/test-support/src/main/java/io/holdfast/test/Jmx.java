// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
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
}
