// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.http.ApiJson;
import io.holdfast.sample.common.Stages;
import io.holdfast.sample.orders.DriverSession;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The nodes of Cassandra, each with the disk space of the event store's tables, the tombstones that
 * its reads pass, its compactions and its connections. They come from virtual tables, in which a
 * node has only its own data. So each node is asked separately. Thread-safe.
 */
final class CassandraNodes {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String DISK_USAGE =
      "SELECT keyspace_name, table_name, mebibytes FROM system_views.disk_usage";
  private static final String TASKS =
      "SELECT keyspace_name, table_name, kind, progress, total FROM system_views.sstable_tasks";
  private static final String CLIENTS = "SELECT port FROM system_views.clients";
  private static final String TOMBSTONES =
      "SELECT keyspace_name, table_name, p99th, max FROM system_views.tombstones_per_read";
  private static final String MOST_TOMBSTONES =
      "SELECT value FROM system_views.settings WHERE name = 'tombstone_failure_threshold'";

  private final DriverSession session;
  private final String keyspace;

  CassandraNodes(ActorSystem<?> system) {
    this.session = new DriverSession(system, CompletableFuture::completedFuture);
    this.keyspace =
        system
            .settings()
            .config()
            .getString("holdfast.cassandra.keyspace")
            .toLowerCase(Locale.ROOT);
  }

  CompletionStage<ObjectNode> json() {
    return session.get().thenCompose(this::json);
  }

  private CompletionStage<ObjectNode> json(CqlSession open) {
    ObjectNode json = ApiJson.MAPPER.createObjectNode().put("keyspace", keyspace);
    CompletionStage<ArrayNode> nodes = CompletableFuture.completedFuture(json.putArray("nodes"));
    for (Node node : open.getMetadata().getNodes().values()) {
      nodes = nodes.thenCombine(json(open, node), (all, one) -> all.add(one));
    }
    return nodes.thenApply(all -> json);
  }

  private CompletionStage<ObjectNode> json(CqlSession open, Node node) {
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    json.put(
        "address",
        node.getBroadcastRpcAddress()
            .map(address -> address.getAddress().getHostAddress() + ":" + address.getPort())
            .orElseGet(() -> node.getEndPoint().toString()));
    json.put("datacenter", node.getDatacenter());
    json.put("version", String.valueOf(node.getCassandraVersion()));
    // These stay empty if the node does not answer.
    json.putObject("mebibytes");
    json.putArray("tasks");
    json.putObject("tombstones");
    json.putNull("mostTombstones").putNull("connections").putNull("error");
    return ask(open, node, DISK_USAGE)
        .thenApply(tables -> addSizes(json, tables))
        .thenCombine(ask(open, node, TASKS), CassandraNodes::addTasks)
        .thenCombine(
            ask(open, node, CLIENTS), (same, clients) -> same.put("connections", clients.size()))
        .thenCombine(ask(open, node, TOMBSTONES), this::addTombstones)
        .thenCombine(
            ask(open, node, MOST_TOMBSTONES),
            (same, settings) ->
                settings.isEmpty()
                    ? same
                    : same.put("mostTombstones", Long.valueOf(settings.get(0).getString("value"))))
        .exceptionally(failure -> json.put("error", reason(Stages.unwrap(failure))));
  }

  private ObjectNode addSizes(ObjectNode json, List<Row> tables) {
    ObjectNode mebibytes = json.putObject("mebibytes");
    for (Row table : ofKeyspace(tables)) {
      mebibytes.put(table.getString("table_name"), table.getLong("mebibytes"));
    }
    return json;
  }

  private ObjectNode addTombstones(ObjectNode json, List<Row> tables) {
    ObjectNode tombstones = json.putObject("tombstones");
    for (Row table : ofKeyspace(tables)) {
      tombstones
          .putObject(table.getString("table_name"))
          .put("p99", Math.round(table.getDouble("p99th")))
          .put("max", Math.round(table.getDouble("max")));
    }
    return json;
  }

  private List<Row> ofKeyspace(List<Row> tables) {
    return tables.stream()
        .filter(table -> keyspace.equals(table.getString("keyspace_name")))
        .toList();
  }

  private static ObjectNode addTasks(ObjectNode json, List<Row> running) {
    ArrayNode tasks = json.putArray("tasks");
    for (Row task : running) {
      tasks
          .addObject()
          .put("kind", task.getString("kind"))
          .put("keyspace", task.getString("keyspace_name"))
          .put("table", task.getString("table_name"))
          .put("progress", task.getLong("progress"))
          .put("total", task.getLong("total"));
    }
    return json;
  }

  private static CompletionStage<List<Row>> ask(CqlSession open, Node node, String cql) {
    return open.executeAsync(SimpleStatement.newInstance(cql).setNode(node).setTimeout(TIMEOUT))
        .thenCompose(DriverSession::allRows);
  }

  /** The driver connects to the nodes of its own data centre only. */
  private static String reason(Throwable failure) {
    return failure instanceof UnauthorizedException
        ? String.valueOf(failure.getMessage())
        : "this node has no connection to it, or it does not answer";
  }
}
