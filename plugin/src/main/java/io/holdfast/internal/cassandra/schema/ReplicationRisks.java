// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static io.holdfast.internal.cassandra.session.Replication.SAFE_REPLICAS;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds replication that would not survive the loss of a Cassandra node, or the growth of the
 * cluster.
 *
 * @param nodes the number of Cassandra nodes in each data centre, whether they are up or not
 * @param datacenter the one whose replicas make a quorum; null for all
 */
record ReplicationRisks(Map<String, Integer> nodes, @Nullable String datacenter) {
  private static final String HOW =
      "How to change it: docs/operations/cassandra.md, \"Replication\"";

  /**
   * Returns the warnings. A single Cassandra node on this machine is for development, and gets
   * none.
   */
  static CompletionStage<List<String>> read(
      CqlSession session, SetupRequests requests, String keyspace, Optional<String> datacenter) {
    Collection<Node> all = session.getMetadata().getNodes().values();
    if (all.size() == 1 && all.stream().allMatch(ReplicationRisks::isOnThisMachine)) {
      return completedFuture(List.of());
    }
    Map<String, Integer> nodes = new TreeMap<>();
    all.stream()
        .map(Node::getDatacenter)
        .filter(Objects::nonNull)
        .forEach(name -> nodes.merge(name, 1, Integer::sum));
    ReplicationRisks risks = new ReplicationRisks(nodes, datacenter.orElse(null));
    CompletionStage<List<String>> ofLogins =
        session.getContext().getAuthProvider().isPresent()
            ? judge(requests, "system_auth", risks::ofLogins)
            : completedFuture(List.of());
    return judge(requests, keyspace, live -> risks.ofStore(keyspace, live))
        .thenCombine(
            ofLogins, (store, logins) -> Stream.concat(store.stream(), logins.stream()).toList());
  }

  private static boolean isOnThisMachine(Node node) {
    return node.getEndPoint().resolve() instanceof InetSocketAddress address
        && (address.isUnresolved()
            ? Set.of("localhost", "127.0.0.1").contains(address.getHostString())
            : address.getAddress().isLoopbackAddress());
  }

  private static CompletionStage<List<String>> judge(
      SetupRequests requests, String keyspace, Function<Replication, List<String>> risks) {
    return requests
        .rows(
            "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = '%s'"
                .formatted(keyspace))
        .thenApply(rows ->
            rows.isEmpty()
                ? List.of()
                : risks.apply(
                    Replication.of(
                        requireNonNull(rows.get(0).getMap(0, String.class, String.class)))));
  }

  List<String> ofStore(String keyspace, Replication live) {
    List<String> risks = new ArrayList<>();
    Map<String, Integer> counted = new TreeMap<>(nodes);
    counted.keySet().removeIf(name -> !counts(name));
    Replication.Placed placed = live.place(counted);
    if (placed.possible() <= placed.quorum()) {
      risks.add(
          ("keyspace %s (%s) needs the answers of %s of %s existing replicas: while one Cassandra node is down, its"
                  + " streams are unavailable%s. Use at least %s nodes and replicas. %s")
              .formatted(
                  keyspace,
                  live,
                  placed.quorum(),
                  placed.possible(),
                  placed.possible() == 1 ? ", and what it loses is lost" : "",
                  SAFE_REPLICAS,
                  HOW));
    }
    if (live.isSimple()) {
      risks.add(
          ("keyspace %s has SimpleStrategy, which ignores racks and data centres: nodes in another data centre take"
                  + " replicas over, possibly without their rows. Use NetworkTopologyStrategy. %s")
              .formatted(keyspace, HOW));
    }
    return risks;
  }

  /** Cassandra reads roles and permissions from the replicas in the coordinator's data centre. */
  List<String> ofLogins(Replication live) {
    Map<String, String> better = new TreeMap<>(Map.of("class", "NetworkTopologyStrategy"));
    boolean isWeak = live.isSimple() && nodes.size() > 1;
    for (Map.Entry<String, Integer> one : nodes.entrySet()) {
      int present = Math.min(live.replicas(one.getKey()), one.getValue());
      int needed = Math.min(SAFE_REPLICAS, one.getValue());
      isWeak |= present < needed;
      better.put(one.getKey(), Integer.toString(Math.max(present, needed)));
    }
    if (!isWeak) {
      return List.of();
    }
    return List.of(
        ("keyspace system_auth has too few replicas (%s): while one Cassandra node is down, logins and permission checks"
                + " can fail on all others. Run: ALTER KEYSPACE system_auth WITH replication = %s. Then run"
                + " `nodetool repair -full system_auth` on every Cassandra node without delay, because logins may fail until it ends")
            .formatted(live, Replication.of(better).cql()));
  }

  private boolean counts(String name) {
    return datacenter == null || datacenter.equals(name);
  }
}
