// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import java.util.List;

/**
 * The address of a Cassandra.
 *
 * @param processes the ids of its processes, to measure their processor time
 */
record Contact(String host, int port, String datacenter, List<Long> processes) {
  Contact {
    processes = List.copyOf(processes);
  }

  /** The replication factor of all keyspaces: every node has all data. */
  int replicas() {
    return processes.size();
  }

  /** The driver's settings for this address. */
  String driverSettings() {
    return """
        datastax-java-driver.basic {
          contact-points = ["%s:%d"]
          load-balancing-policy.local-datacenter = "%s"
        }
        """
        .formatted(host, port, datacenter);
  }
}
