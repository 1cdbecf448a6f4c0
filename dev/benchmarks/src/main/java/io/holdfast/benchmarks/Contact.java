// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * The address of a Cassandra.
 *
 * @param processes the ids of its processes, to measure their CPU time
 */
record Contact(String host, int port, String datacenter, List<Long> processes) {
  Contact {
    processes = List.copyOf(processes);
  }

  /** The replication factor of all keyspaces: every node has all data. */
  int replicas() {
    return processes.size();
  }

  /** A session that works at quorum, as the journals do. */
  CqlSession connect() {
    return CqlSession.builder()
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "LOCAL_QUORUM")
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(30))
                .build())
        .addContactPoint(new InetSocketAddress(host, port))
        .withLocalDatacenter(datacenter)
        .build();
  }

  /** The driver's settings for this address. */
  String driverSettings() {
    return """
        datastax-java-driver.basic {
          contact-points = ["%s:%s"]
          load-balancing-policy.local-datacenter = "%s"
        }
        """
        .formatted(host, port, datacenter);
  }
}
