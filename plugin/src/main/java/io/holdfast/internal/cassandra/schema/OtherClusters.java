// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.Row;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.metrics.Problem;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that this node's service also runs in another cluster on the same keyspace. Each cluster
 * looks whole from within, so only the {@link NodesTable} shows that. Thread-safe.
 *
 * <p>The row of a crashed node stays for a minute. So a node counts only if it was no member at two
 * looks, and has renewed its row between them.
 */
public final class OtherClusters {
  private static final Logger LOG = LoggerFactory.getLogger(OtherClusters.class);
  private static final int MAX_NAMED = 10;

  private final Requests requests;
  private final Statements statements;
  private final String service;
  private final long serviceHash;
  private final BiConsumer<Problem, String> problems;

  /** The write times of the rows of the service's nodes that were no members at the last look. */
  @GuardedBy("this")
  private Map<UUID, Long> outsiders = Map.of();

  @GuardedBy("this")
  private boolean isLogged;

  public OtherClusters(
      Requests requests,
      Statements statements,
      String service,
      BiConsumer<Problem, String> problems) {
    this.requests = requests;
    this.statements = statements;
    this.service = service;
    this.serviceHash =
        UUID.nameUUIDFromBytes(service.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    this.problems = problems;
  }

  /** An id whose first half names the service, because different services may share a keyspace. */
  UUID newNodeId() {
    return new UUID(serviceHash, UUID.randomUUID().getLeastSignificantBits());
  }

  /** Compares the table with this cluster's members. After a failure, the next look will do. */
  void look(Set<String> members) {
    read(NodesTable.SELECT_RENEWALS)
        .thenCompose(rows ->
            Stages.results(renewedOutsiders(rows, members), id -> read(NodesTable.SELECT, id)))
        .thenAccept(
            found -> report(found.stream().flatMap(List::stream).map(NodesTable::node).toList()));
  }

  private CompletionStage<List<Row>> read(TableStatement statement, Object... values) {
    return completedFuture(statements.get(statement).bind(values))
        .thenCompose(query -> requests.readAll(query, () -> "look for nodes of other clusters"));
  }

  private synchronized List<UUID> renewedOutsiders(List<Row> rows, Set<String> members) {
    Map<UUID, Long> before = outsiders;
    Map<UUID, Long> now = new HashMap<>();
    for (Row row : rows) {
      UUID id = requireNonNull(row.getUuid("node_id"), "node_id");
      if (id.getMostSignificantBits() == serviceHash
          && !members.contains(String.valueOf(row.getString("address")))) {
        now.put(id, row.getLong("renewal"));
      }
    }
    outsiders = now;
    isLogged &= !now.isEmpty();
    return now.keySet().stream()
        .filter(id -> before.containsKey(id) && !Objects.equals(before.get(id), now.get(id)))
        .toList();
  }

  /** A node without members is still joining, or belongs to no cluster, like the tool. */
  private synchronized void report(List<NodesTable.NodeRow> running) {
    List<String> addresses =
        running.stream()
            .filter(node -> !node.members().isEmpty())
            .map(NodesTable.NodeRow::address)
            .sorted()
            .toList();
    if (addresses.isEmpty()) {
      return;
    }
    String text =
        "Service '%s' also runs in another cluster on this keyspace, at %s%s. The clusters take streams and subscriptions from each other. Give all nodes the same seed nodes or discovery, and restart those of one cluster. If both clusters are intended, give each its own subscription.service"
            .formatted(
                service,
                String.join(", ", addresses.stream().limit(MAX_NAMED).toList()),
                addresses.size() > MAX_NAMED ? " and others" : "");
    problems.accept(Problem.CLUSTER_SPLIT, text);
    if (!isLogged) {
      LOG.warn(text);
    }
    isLogged = true;
  }
}
