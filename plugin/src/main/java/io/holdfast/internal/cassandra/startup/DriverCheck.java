// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultProtocolVersion;
import com.datastax.oss.driver.api.core.NoNodeAvailableException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import com.datastax.oss.driver.internal.core.retry.ConsistencyDowngradingRetryPolicy;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Consistency;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Refuses driver settings with which writes would fail, or a quorum would not be a real quorum. It
 * begins with the {@link ServerCheck}.
 */
public final class DriverCheck {
  private static final String FAILOVER =
      "advanced.load-balancing-policy.dc-failover.allow-for-local-consistency-levels";

  private final CqlSession session;
  private final CassandraSettings settings;

  public DriverCheck(CqlSession session, CassandraSettings settings) {
    this.session = session;
    this.settings = settings;
  }

  /**
   * The data centre whose replicas make a quorum; empty if the replicas of all data centres do.
   *
   * @throws IllegalStateException that says what to change
   */
  public Optional<String> run() {
    ServerCheck.of(session).run();
    DriverContext context = session.getContext();
    String name = settings.driverProfile();
    if (context.getProtocolVersion().getCode() < DefaultProtocolVersion.V4.getCode()) {
      throw new IllegalStateException(
          "datastax-java-driver.advanced.protocol.version is %s, and Holdfast needs V4 or later: leave the setting out"
              .formatted(context.getProtocolVersion()));
    }
    if (!context.getConfig().getProfiles().containsKey(name)) {
      throw new IllegalStateException(
          ("the driver has no execution profile '%s', which %s names: define"
                  + " datastax-java-driver.profiles.%s, with basic.request.timeout = 10 seconds")
              .formatted(name, settings.path("cassandra.driver-profile"), name));
    }
    if (context.getRetryPolicy(name) instanceof ConsistencyDowngradingRetryPolicy) {
      throw new IllegalStateException(
          ("the driver's retry policy for Holdfast's requests is ConsistencyDowngradingRetryPolicy,"
                  + " which takes a single replica for a quorum: acknowledged events would be lost."
                  + " Set datastax-java-driver.profiles.%s.advanced.retry-policy.class ="
                  + " DefaultRetryPolicy")
              .formatted(name));
    }
    Set<String> datacenters = usedDatacenters();
    if (datacenters.isEmpty()) {
      throw noNode();
    }
    if (settings.consistency() == Consistency.QUORUM) {
      return Optional.empty();
    }
    DriverExecutionProfile profile = context.getConfig().getProfile(name);
    if (profile.getBoolean(
        DefaultDriverOption.LOAD_BALANCING_DC_FAILOVER_ALLOW_FOR_LOCAL_CONSISTENCY_LEVELS, false)) {
      throw new IllegalStateException(
          ("datastax-java-driver.%s is true: requests at %s would go to the quorum of another data"
                  + " centre, which shares no replica with this one's. Set it to false, for all"
                  + " profiles or as datastax-java-driver.profiles.%s.%s; or set %s = quorum on all"
                  + " nodes")
              .formatted(
                  FAILOVER,
                  settings.consistency().level,
                  name,
                  FAILOVER,
                  settings.path("cassandra.consistency")));
    }
    return Optional.of(only(datacenters));
  }

  /** The data centres to which the load balancing policy sends our requests. */
  private Set<String> usedDatacenters() {
    SimpleStatement any =
        SimpleStatement.builder("SELECT data_center FROM system.local")
            .setExecutionProfileName(settings.driverProfile())
            .setConsistencyLevel(settings.consistency().level)
            .build();
    Set<String> datacenters = new TreeSet<>();
    for (Node node :
        session
            .getContext()
            .getLoadBalancingPolicy(settings.driverProfile())
            .newQueryPlan(any, session)) {
      datacenters.add(String.valueOf(node.getDatacenter()));
    }
    return datacenters;
  }

  private RuntimeException noNode() {
    String local = localDatacenter();
    Set<String> known =
        session.getMetadata().getNodes().values().stream()
            .map(node -> String.valueOf(node.getDatacenter()))
            .collect(Collectors.toCollection(TreeSet::new));
    return local == null || known.contains(local)
        ? new NoNodeAvailableException()
        : new IllegalStateException(
            ("there is no data centre '%s', which the driver has as its local one; the nodes are in"
                    + " %s. Set one of them as"
                    + " datastax-java-driver.basic.load-balancing-policy.local-datacenter, or where"
                    + " the application opens the session that it shares")
                .formatted(local, known));
  }

  /** A value that the application gave to the session's builder overrides the configuration. */
  @SuppressWarnings("ReferenceEquality")
  private @Nullable String localDatacenter() {
    InternalDriverContext context = (InternalDriverContext) session.getContext();
    String name = settings.driverProfile();
    // A profile that does not change the policy shares that of the default profile.
    boolean isShared =
        context.getLoadBalancingPolicy(name)
            == context.getLoadBalancingPolicy(DriverExecutionProfile.DEFAULT_NAME);
    String given =
        context.getLocalDatacenter(isShared ? DriverExecutionProfile.DEFAULT_NAME : name);
    return given != null
        ? given
        : context
            .getConfig()
            .getProfile(name)
            .getString(DefaultDriverOption.LOAD_BALANCING_LOCAL_DATACENTER, null);
  }

  private String only(Set<String> datacenters) {
    if (datacenters.size() > 1) {
      throw new IllegalStateException(
          ("the driver would send Holdfast's requests at %s to nodes of the data centres %s, whose"
                  + " quorums share no replica. Set"
                  + " datastax-java-driver.basic.load-balancing-policy.local-datacenter, with a policy"
                  + " that keeps to it; or set %s = quorum on all nodes")
              .formatted(
                  settings.consistency().level,
                  datacenters,
                  settings.path("cassandra.consistency")));
    }
    return datacenters.iterator().next();
  }

  /** Fails with an {@link IllegalStateException} unless the driver reads the keyspace's schema. */
  public CompletionStage<Void> requireSchema() {
    CqlIdentifier keyspace = CqlIdentifier.fromInternal(settings.keyspace());
    var profile = session.getContext().getConfig().getDefaultProfile();
    boolean isEnabled = profile.getBoolean(DefaultDriverOption.METADATA_SCHEMA_ENABLED);
    return isEnabled && session.getMetadata().getKeyspace(keyspace).isPresent()
        ? CompletableFuture.completedFuture(null)
        : session
            .refreshSchemaAsync()
            .thenAccept(metadata -> {
              if (!isEnabled || metadata.getKeyspace(keyspace).isEmpty()) {
                throw new IllegalStateException(
                    ("the driver does not read the schema of keyspace '%s', so Holdfast would not"
                            + " notice that its replication is changed. In"
                            + " datastax-java-driver.advanced.metadata.schema, set enabled ="
                            + " true, and let refreshed-keyspaces include the keyspace")
                        .formatted(settings.keyspace()));
              }
            });
  }
}
