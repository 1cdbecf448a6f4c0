// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraClusterBuilder;
import io.holdfast.test.FreePort;
import java.io.IOException;
import javax.management.Attribute;
import javax.management.JMException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * Cassandra's limit of requests a second, switched over JMX. A node answers requests beyond the
 * limit with the error {@code Overloaded}.
 */
final class RateLimit {
  private static final String REQUESTS_PER_SECOND = "30";

  private final int port = FreePort.on("127.0.0.1");

  /** Gives all nodes the limit, switched off. */
  void configure(EmbeddedCassandraClusterBuilder cluster) {
    cluster
        .setting("native_transport_max_requests_per_second", REQUESTS_PER_SECOND)
        .setting("native_transport_throw_on_overload", "true")
        .jvmOption("-Dcom.sun.management.jmxremote.port=" + port)
        .jvmOption("-Dcom.sun.management.jmxremote.authenticate=false")
        .jvmOption("-Dcom.sun.management.jmxremote.ssl=false");
  }

  /** Switches the limit of a running node on or off. */
  @SuppressWarnings("BanJNDI") // the server is a child process on loopback
  void set(EmbeddedCassandra node, boolean on) {
    String host = node.contactPoint().getAddress().getHostAddress();
    String url = "service:jmx:rmi:///jndi/rmi://%s:%d/jmxrmi".formatted(host, port);
    try (JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(url))) {
      connector
          .getMBeanServerConnection()
          .setAttribute(
              new ObjectName("org.apache.cassandra.db:type=StorageService"),
              new Attribute("NativeTransportRateLimitingEnabled", on));
    } catch (IOException | JMException e) {
      throw new IllegalStateException("cannot switch the rate limit of " + url, e);
    }
  }
}
