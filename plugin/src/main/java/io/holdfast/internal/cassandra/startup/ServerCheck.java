// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.Version;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.internal.core.channel.DriverChannel;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import com.datastax.oss.driver.internal.core.metadata.CloudTopologyMonitor;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses servers that speak CQL, but lack something that a guarantee needs. It uses only what the
 * driver has learnt while it connected.
 *
 * @param version the lowest {@code release_version} of the nodes, if one is known
 * @param options the server's answer to the protocol's {@code OPTIONS} request
 * @param hasCloudBundle whether the driver has connected with Astra's secure connect bundle
 */
record ServerCheck(
    String clusterName,
    @Nullable Version version,
    Map<String, List<String>> options,
    boolean hasCloudBundle) {
  /** ScyllaDB reports this version of Cassandra, whatever its own one is. */
  private static final String SCYLLA_VERSION = "3.0.8";

  static ServerCheck of(CqlSession session) {
    InternalDriverContext context = (InternalDriverContext) session.getContext();
    DriverChannel control = context.getControlConnection().channel();
    // Only the driver's first connection has them.
    Map<String, List<String>> options = control == null ? null : control.getOptions();
    return new ServerCheck(
        session.getMetadata().getClusterName().orElse(""),
        session.getMetadata().getNodes().values().stream()
            .map(Node::getCassandraVersion)
            .filter(Objects::nonNull)
            .min(Comparator.naturalOrder())
            .orElse(null),
        options == null ? Map.of() : options,
        context.getTopologyMonitor() instanceof CloudTopologyMonitor);
  }

  /** Throws if the server is refused, and names the guarantee that would not hold. */
  void run() {
    Optional<String> problem = problem();
    if (problem.isPresent()) {
      throw new IllegalStateException(
          problem.get()
              + ". Use Apache Cassandra 4.1 or later (docs/operations/upgrading.md, Tested versions)");
    }
  }

  private Optional<String> problem() {
    if (hasCloudBundle
        || options.getOrDefault("PRODUCT_TYPE", List.of()).contains("DATASTAX_APOLLO")) {
      return Optional.of(
          "the server is Astra DB, which ignores table options. Holdfast relies on read_repair ="
              + " 'BLOCKING': without it, an event that a reader has seen could vanish");
    }
    if (options.keySet().stream().anyMatch(option -> option.startsWith("SCYLLA_"))
        || SCYLLA_VERSION.equals(String.valueOf(version))) {
      return Optional.of(
          "the server appears to be ScyllaDB, which has no table option read_repair and answers"
              + " conditional writes in another form. Holdfast cannot check that a read event stays,"
              + " and two nodes could both own a stream");
    }
    if (version == null || version.getMajor() >= 4) {
      return Optional.empty();
    }
    return Optional.of(
        clusterName.equals("Amazon Keyspaces")
            ? "the server is Amazon Keyspaces, whose unlogged batches are not atomic and hold at"
                + " most 30 statements. A batch of events could be stored in part"
            : ("a node has Cassandra %s, which has no table option read_repair. Holdfast cannot"
                    + " make sure that an event stays once a reader has seen it")
                .formatted(version));
  }
}
