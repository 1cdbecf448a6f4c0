// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import static io.holdfast.internal.cassandra.schema.LostDatacenters.hasNodes;

import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.SettingsTable;
import io.holdfast.internal.cassandra.schema.StoredSettings;
import io.holdfast.internal.cassandra.session.Consistency;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.reserved.SettingsKeys;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Changes the data centre whose replicas make a quorum to that of the connection.
 *
 * <p>In a planned switch, all replicas of both data centres take part. A lost data centre has rows
 * that the others lack, and new events get the same versions. These rows must never come back. So
 * the data centre must have left the cluster, and a start is refused if it is there again.
 *
 * <p>For example, dc1 acknowledges event 8 of a stream, and fails before dc2 has it. After {@code
 * switch-datacenter --lost}, dc2 stores another event 8. If dc1 returned, Cassandra would merge the
 * two histories. So {@link #run} stores a setting that records dc1 as lost.
 */
public final class DatacenterSwitch {
  private final AllReplicas replicas;
  private final String keyspace;
  private final boolean isLost;
  private final String from;
  private final String to;

  /**
   * Changes nothing yet.
   *
   * @param isLost whether the current data centre is abandoned
   * @param named the data centre that is to take over; empty for the driver's local one
   * @throws IllegalArgumentException if the switch is not safe
   */
  public DatacenterSwitch(AllReplicas replicas, boolean isLost, Optional<String> named) {
    this.replicas = replicas;
    this.keyspace = replicas.keyspace();
    this.isLost = isLost;
    this.to = replicas.localDatacenter().orElseThrow(this::nothingToSwitch);
    named.ifPresent(this::checkIsMeant);
    Replication replication = replicas.replication();
    if (!hasReplicas(replication, to)) {
      throw new IllegalArgumentException(
          "keyspace '%s' has no replicas in the data centre '%s' (%s). Connect to the data centre that is to take over"
              .formatted(keyspace, to, replication));
    }
    StoredSettings settings =
        new StoredSettings(
            new SetupRequests(replicas.session(), replicas.settings()), replicas.settings());
    Map<String, String> stored =
        replicas.explaining(() -> settings.read().toCompletableFuture().join());
    String present = stored.get(Schema.LOCAL_DATACENTER);
    if (present == null || Consistency.QUORUM.setting().equals(stored.get(Schema.CONSISTENCY))) {
      throw nothingToSwitch();
    }
    this.from = present;
    if (!from.equals(to)) {
      checkFormerDatacenter(replication);
    }
  }

  public String from() {
    return from;
  }

  public String to() {
    return to;
  }

  /** Blocks until all replicas have the change. After a failure, run it again. */
  public void run() {
    if (isLost && !from.equals(to)) {
      replicas.execute(
          SettingsTable.insert(
              keyspace, SettingsKeys.LOST_DATACENTER + from, Instant.now().toString()));
    }
    replicas.execute(SettingsTable.change(keyspace, Schema.LOCAL_DATACENTER, from, to));
    // The change is conditional. Read back whether another switch came first.
    String stored =
        StoredSettings.of(replicas.execute(SettingsTable.selectAll(keyspace)))
            .getOrDefault(Schema.LOCAL_DATACENTER, to);
    if (!stored.equals(to)) {
      throw new IllegalArgumentException(
          "keyspace '%s' was switched to '%s' meanwhile. Run the command again"
              .formatted(keyspace, stored));
    }
  }

  private void checkIsMeant(String named) {
    if (!named.equals(to)) {
      throw new IllegalArgumentException(
          "--datacenter is '%s', but the driver's profile '%s' has '%s' as its local-datacenter: remove that setting"
              .formatted(named, replicas.settings().driverProfile(), to));
    }
  }

  /**
   * The driver uses the data centre of its configuration, wherever the contact points are.
   *
   * @throws IllegalArgumentException if no contact point is in that data centre
   */
  public void checkContactPoints() {
    InternalDriverContext driver = (InternalDriverContext) replicas.session().getContext();
    List<String> contacted =
        driver.getMetadataManager().getContactPoints().stream()
            .map(Node::getDatacenter)
            .filter(Objects::nonNull)
            .distinct()
            .sorted()
            .toList();
    if (!contacted.isEmpty() && !contacted.contains(to)) {
      throw new IllegalArgumentException(
          ("the contact points are in %s, but the configuration has '%s' as its local-datacenter."
                  + " Name the data centre that is to take over, as in --datacenter %s")
              .formatted(contacted, to, contacted.get(0)));
    }
  }

  private void checkFormerDatacenter(Replication replication) {
    boolean hasReplicas = hasReplicas(replication, from);
    if (isLost && (hasReplicas || hasNodes(replicas.session(), from))) {
      throw new IllegalArgumentException(
          ("the data centre '%s' is still part of the cluster, so its rows could come back. Keep its"
                  + " nodes off, run `nodetool removenode` for each of them, and then remove it"
                  + " from the replication (%s) with ALTER KEYSPACE")
              .formatted(from, replication));
    } else if (!isLost && !hasReplicas) {
      throw new IllegalArgumentException(
          "keyspace '%s' has no replicas in '%s' any more, so '%s' may lack acknowledged events. To give these up, add --lost"
              .formatted(keyspace, from, to));
    }
  }

  private IllegalArgumentException nothingToSwitch() {
    return new IllegalArgumentException(
        ("keyspace '%s' has no local-datacenter to switch: it is used with consistency = quorum, no"
                + " node has used it, or this data centre lacks rows and needs `nodetool repair -full`")
            .formatted(keyspace));
  }

  private static boolean hasReplicas(Replication replication, String datacenter) {
    return replication.options().containsKey(datacenter) && replication.replicas(datacenter) > 0;
  }
}
