// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.internal.core.specex.NoSpeculativeExecutionPolicy;
import com.typesafe.config.Config;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The setting {@code local-rack}, which Holdfast adds to the driver's section. The session's
 * profile may have it, or else the actor system's configuration, as a shared session needs.
 */
public record LocalRack(CqlSession session, CassandraSettings settings) {
  private static final String OPTION = "basic.load-balancing-policy.local-rack";
  private static final String PATH = "datastax-java-driver." + OPTION;

  static String configuredIn(Config root) {
    return root.hasPath(PATH) ? root.getString(PATH) : "";
  }

  /** The rack whose coordinators are preferred. Its nodes may join Cassandra later. */
  public Optional<String> preferred() {
    return named().filter(rack -> canLeaveACoordinator());
  }

  /** The reason why the setting has no effect, if it is set. */
  public Optional<String> warning() {
    return named()
        .flatMap(rack ->
            obstacle(rack)
                .map(why -> "%s is '%s', but has no effect: %s".formatted(PATH, rack, why)));
  }

  private Optional<String> named() {
    var profile = session.getContext().getConfig().getProfile(settings.driverProfile());
    return Optional.ofNullable(profile.getString(() -> OPTION, null))
        .filter(rack -> !rack.isEmpty())
        .or(() -> Optional.of(settings.localRack()))
        .filter(rack -> !rack.isEmpty());
  }

  /** The driver tries no other node for a request that names one, so Holdfast must do that. */
  private boolean canLeaveACoordinator() {
    return settings.hedgeDelay().isPresent()
        && settings.retryTimeout().isPresent()
        && session.getContext().getSpeculativeExecutionPolicy(settings.driverProfile())
            instanceof NoSpeculativeExecutionPolicy;
  }

  private Optional<String> obstacle(String rack) {
    if (!canLeaveACoordinator()) {
      return Optional.of(
          "it needs Holdfast's hedges and retries. Turn hedge-delay and retry-timeout on in %s, and the driver's speculative execution off"
              .formatted(settings.path("cassandra")));
    }
    Set<String> known =
        session.getMetadata().getNodes().values().stream()
            .filter(node -> node.getDistance() == NodeDistance.LOCAL)
            .map(node -> String.valueOf(node.getRack()))
            .collect(Collectors.toCollection(TreeSet::new));
    return known.contains(rack)
        ? Optional.empty()
        : Optional.of(
            "the local data centre has only the racks %s. Set the one in this node's zone"
                .formatted(known));
  }
}
