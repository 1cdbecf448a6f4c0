// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;

/**
 * The CPU time that processes have used so far, in nanoseconds, summed over all cores.
 *
 * @param clientNanos the time of this JVM
 * @param serverNanos the time of Cassandra
 */
public record CpuTimes(long clientNanos, long serverNanos) {
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  /**
   * The times until now.
   *
   * @param servers the ids of Cassandra's processes
   */
  public static CpuTimes now(List<Long> servers) {
    return new CpuTimes(
        SYSTEM.getProcessCpuTime(), servers.stream().mapToLong(CpuTimes::ofProcess).sum());
  }

  /** The time of one process, exact to about ten milliseconds; 0 if the process has ended. */
  static long ofProcess(long processId) {
    return ProcessHandle.of(processId)
        .flatMap(process -> process.info().totalCpuDuration())
        .map(Duration::toNanos)
        .orElse(0L);
  }

  public CpuTimes minus(CpuTimes earlier) {
    return new CpuTimes(clientNanos - earlier.clientNanos, serverNanos - earlier.serverNanos);
  }
}
