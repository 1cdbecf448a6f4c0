// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.internal.core.adminrequest.AdminRequestHandler;
import com.datastax.oss.driver.internal.core.adminrequest.AdminRow;
import com.datastax.oss.driver.internal.core.channel.DriverChannelOptions;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Asks one Cassandra node for rows that only it has, such as its settings or its clients.
 *
 * <p>By default, the driver ignores the nodes of remote data centres. Such a node gets a connection
 * for this one query; the driver has no public API for that.
 */
public final class NodeQuery {
  /** The cells of a row, by the names of their columns. The driver has two types of rows. */
  public record Cells(Function<String, @Nullable String> strings) {
    /** The string "null" if the cell is empty. */
    public String string(String column) {
      return String.valueOf(strings.apply(column));
    }

    static Cells of(Row row) {
      return new Cells(row::getString);
    }

    static Cells of(AdminRow row) {
      return new Cells(row::getString);
    }
  }

  private static final int ONE_PAGE = -1;

  private NodeQuery() {}

  /** Fails with the driver's exceptions, or with a {@code TimeoutException}. */
  public static CompletionStage<List<Cells>> ask(
      CqlSession session, Node node, SimpleStatement select, Duration timeout) {
    CompletableFuture<List<Cells>> rows =
        completedFuture(node)
            .thenCompose(asked ->
                QuorumNodes.coordinates(asked)
                    ? askConnected(session, select.setNode(asked).setTimeout(timeout))
                    : askIgnored(session, asked, select.getQuery(), timeout));
    return Stages.limited(timeout, rows, SharedThreads.workers());
  }

  private static CompletionStage<List<Cells>> askConnected(
      CqlSession session, SimpleStatement select) {
    return session
        .executeAsync(select)
        .thenCompose(page -> SetupRequests.rows(new ArrayList<>(), page))
        .thenApply(rows -> rows.stream().map(Cells::of).toList());
  }

  private static CompletionStage<List<Cells>> askIgnored(
      CqlSession session, Node node, String cql, Duration timeout) {
    return ((InternalDriverContext) session.getContext())
        .getChannelFactory()
        .connect(node, DriverChannelOptions.DEFAULT)
        .thenCompose(channel ->
            AdminRequestHandler.query(channel, cql, timeout, ONE_PAGE, session.getName())
                .start()
                .whenComplete((rows, failure) -> {
                  var _ = channel.forceClose();
                }))
        .thenApply(rows -> StreamSupport.stream(rows.spliterator(), false).map(Cells::of).toList());
  }
}
