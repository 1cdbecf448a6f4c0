// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.requests;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Says which nodes of Cassandra have almost full disks. The nodes tell each other, if the guardrail
 * for disk usage is on.
 */
public final class DiskUsage {
  private static final SimpleStatement SELECT =
      SimpleStatement.newInstance("SELECT address, disk_usage FROM system_views.gossip_info");

  /** Above the guardrail's threshold for warnings, and above that for failures. */
  private static final Set<String> HIGH = Set.of("STUFFED", "FULL");

  private final Requests requests;

  public DiskUsage(Requests requests) {
    this.requests = requests;
  }

  public CompletionStage<List<String>> readFullNodes() {
    return requests
        .readAll(SELECT, () -> "read the disk usage of Cassandra's nodes")
        .thenApply(rows ->
            rows.stream()
                .filter(row -> HIGH.contains(String.valueOf(row.getString("disk_usage"))))
                .map(row -> requireNonNull(row.getInetAddress("address"), "address"))
                .map(InetAddress::getHostAddress)
                .toList());
  }
}
