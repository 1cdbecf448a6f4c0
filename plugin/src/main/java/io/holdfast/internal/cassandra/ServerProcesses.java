// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.fitness.Servers;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads the identity of Cassandra's processes from {@code system.local}. Thread-safe. */
record ServerProcesses(CqlSession session, String driverProfile) implements Servers {
  private static final String SELECT =
      "SELECT host_id, broadcast_address, gossip_generation FROM system.local WHERE key = 'local'";

  @Override
  public CompletionStage<Server> any() {
    return read(/* node= */ null);
  }

  @Override
  public CompletionStage<Boolean> reaches(Server server) {
    Node node = session.getMetadata().getNodes().get(UUID.fromString(server.hostId()));
    return node == null
        ? completedFuture(false)
        : read(node).handle((found, failure) -> server.equals(found));
  }

  private CompletionStage<Server> read(@Nullable Node node) {
    return session
        .executeAsync(
            SimpleStatement.newInstance(SELECT)
                .setNode(node)
                .setExecutionProfileName(driverProfile))
        .thenApply(result -> {
          Row row = Objects.requireNonNull(result.one());
          return new Server(
              String.valueOf(row.getUuid(0)), String.valueOf(row.getInetAddress(1)), row.getInt(2));
        });
  }
}
