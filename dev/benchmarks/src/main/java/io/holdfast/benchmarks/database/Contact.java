// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import io.holdfast.benchmarks.harness.CpuTimes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The address and the processes of a Cassandra.
 *
 * @param processes the ids of its processes, to measure their CPU time
 */
public record Contact(String host, int port, String datacenter, List<Long> processes) {
  private static final long POLL_MILLIS = 250;
  private static final int MAX_SECONDS = 300;

  /** The share of one core below which Cassandra counts as idle. */
  private static final double IDLE_CORES = 0.2;

  public Contact {
    processes = List.copyOf(processes);
  }

  /** The replication factor of all keyspaces: every node has all data. */
  public int replicas() {
    return processes.size();
  }

  /** A session that works at quorum, as the journals do. */
  public CqlSession connect() {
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
  public String driverSettings() {
    return """
    datastax-java-driver.basic {
      contact-points = ["%s:%s"]
      load-balancing-policy.local-datacenter = "%s"
    }
    """
        .formatted(host, port, datacenter);
  }

  /** Lets Cassandra flush and compact what was stored. Returns the time for which it was busy. */
  public Duration settle() throws IOException, InterruptedException {
    long start = System.nanoTime();
    for (long process : processes) {
      CassandraFlush.of(process);
    }
    for (int poll = 0; poll < MAX_SECONDS * 1_000 / POLL_MILLIS; poll++) {
      Duration busy = Duration.ofNanos(System.nanoTime() - start);
      CpuTimes before = CpuTimes.now(processes);
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      CpuTimes used = CpuTimes.now(processes).minus(before);
      if (used.serverNanos() < IDLE_CORES * TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS)) {
        return busy;
      }
    }
    System.err.println("Cassandra is still busy after five minutes; the next figures include it.");
    return Duration.ofNanos(System.nanoTime() - start);
  }
}
