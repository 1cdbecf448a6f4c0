// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.requests;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.type.codec.TypeCodec;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.holdfast.internal.async.DeferredActions;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads rows of a table whose key is one string, several in one request if they {@linkplain
 * RequestGroups have the same replicas}. Cassandra reads and repairs each partition as if it were
 * asked for it alone. Thread-safe.
 */
public final class GroupedReads {
  private static final TypeCodec<List<String>> IDS = TypeCodecs.listOf(TypeCodecs.TEXT);

  private record Read(String id, CompletableFuture<Optional<Row>> row) {}

  private final Requests requests;
  private final PreparedStatement select;
  private final String content;
  private final String kind;
  private final RequestGroups<Read> groups;

  /**
   * @param select the statement; its values are a list of ids and a limit, and its first column is
   *     the id
   * @param content names a row's content in errors, such as "owner"
   * @param kind names the thing that has the id, such as "stream"
   */
  public GroupedReads(
      Requests requests,
      PreparedStatement select,
      CassandraSettings settings,
      String content,
      String kind) {
    this.content = content;
    this.kind = kind;
    this.requests = requests;
    this.select = select;
    int maxPartitions = Math.min(settings.maxRequestPartitions(), requests.inLimits().partitions());
    this.groups = new RequestGroups<>(settings, () -> maxPartitions, this::send);
  }

  /** Reads one row. The read begins after this call. */
  public CompletionStage<Optional<Row>> read(String id) {
    Read read = new Read(id, new CompletableFuture<>());
    Set<Node> replicas = requests.replicas(routingKey(id));
    if (replicas.isEmpty()) { // The driver does not know them, so the read goes alone.
      send(List.of(read), () -> {});
    } else {
      groups.add(replicas, read, /* bytes= */ 0);
    }
    return read.row;
  }

  private void send(List<Read> reads, Runnable onRequestEnd) {
    String first = reads.get(0).id;
    requests
        .readAll(
            statement(reads),
            () ->
                reads.size() == 1
                    ? "read the %s of %s '%s'".formatted(content, kind, first)
                    : "read the %ss of %s %ss".formatted(content, reads.size(), kind))
        .whenComplete((rows, failure) -> {
          onRequestEnd.run();
          // Work that the callers share, such as a fence read, begins when all have their rows.
          DeferredActions.runAfter(() -> answer(reads, rows, failure));
        });
  }

  /**
   * The request for these rows. If its limit is not above the size of a page, Cassandra reads all
   * partitions in parallel. Otherwise it would read them one after the other.
   */
  private BoundStatement statement(List<Read> reads) {
    List<String> ids = reads.stream().map(read -> read.id).toList();
    return select
        .boundStatementBuilder()
        .set(0, ids, IDS)
        .setInt(1, ids.size())
        .setPageSize(ids.size())
        // The driver cannot derive the node to ask from a list of keys.
        .setRoutingKey(routingKey(ids.get(0)))
        .build();
  }

  private @Nullable ByteBuffer routingKey(String id) {
    return TypeCodecs.TEXT.encode(id, requests.protocol());
  }

  private static void answer(
      List<Read> reads, @Nullable List<Row> rows, @Nullable Throwable failure) {
    if (failure != null) {
      reads.forEach(read -> read.row.completeExceptionally(Stages.unwrap(failure)));
      return;
    }
    Map<String, Row> byId = new HashMap<>();
    requireNonNull(rows).forEach(row -> byId.put(row.getString(0), row));
    reads.forEach(read -> read.row.complete(Optional.ofNullable(byId.get(read.id))));
  }
}
