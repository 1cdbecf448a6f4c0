// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.api.core.tracker.RequestTracker;
import com.datastax.oss.driver.internal.core.config.typesafe.DefaultDriverConfigLoader;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.internal.cassandra.requests.InLimits;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Sends requests as all tables do, while one of three nodes is frozen. */
final class FrozenCoordinator {
  private static final int WRITES = 30;

  private static final String NO_TIMEOUTS =
      """
      profiles.holdfast.basic.request { timeout = 1 day, consistency = LOCAL_QUORUM }
      advanced.heartbeat.timeout = 1 day
      """;

  private FrozenCoordinator() {}

  static void check(EmbeddedCassandraCluster cassandra, Config config, boolean isShared) {
    // Long enough for the probes of the running nodes on a busy machine.
    CassandraSettings settings =
        CassandraSettings.of(
            ConfigFactory.parseString("holdfast.cassandra.hedge-delay = 6 s").withFallback(config),
            "holdfast");
    Config driver =
        ConfigFactory.parseString(NO_TIMEOUTS)
            .withFallback(config.getConfig("datastax-java-driver"));
    AtomicInteger hedges = new AtomicInteger();
    Queue<Long> writeTimes = new ConcurrentLinkedQueue<>();
    RequestTracker tracker =
        new RequestTracker() {
          @Override
          public void onSuccess(
              Request request,
              long nanos,
              DriverExecutionProfile profile,
              Node node,
              String prefix) {
            if (request instanceof SimpleStatement sent && sent.getQuery().startsWith("INSERT")) {
              writeTimes.add(sent.getQueryTimestamp());
            }
          }

          @Override
          public void close() {}
        };
    CqlSession session =
        CqlSession.builder()
            .withConfigLoader(new DefaultDriverConfigLoader(() -> driver))
            .addRequestTracker(tracker)
            .build();
    try {
      await()
          .until(() ->
              session.getMetadata().getNodes().values().stream()
                  .allMatch(node -> node.getOpenConnections() > 0));
      Requests requests =
          new Requests(
              session,
              settings,
              InLimits.USUAL,
              statement -> completedFuture(null),
              () -> false,
              isShared,
              /* isReadOnly= */ false,
              (problem, text) -> {},
              hedges::incrementAndGet,
              /* onQuorum= */ () -> {});
      String table = settings.keyspace() + ".unlogged_batches";
      String id = UUID.randomUUID().toString();
      cassandra.node(2).pause();

      // Without a routing key, the driver takes the nodes in turn.
      IntStream.range(0, WRITES)
          .mapToObj(i ->
              send(
                  requests,
                  true,
                  "INSERT INTO %s (persistence_id, epoch, first_seq_nr) VALUES ('%s', %s, 1)"
                      .formatted(table, id, i)))
          .toList()
          .forEach(stored -> get(stored));
      assertThat(hedges).hasValueBetween(1, 2 * WRITES);
      assertThat(Set.copyOf(writeTimes)).as("write times of all copies").hasSizeBetween(2, WRITES);

      for (int i = 0; i < 3; i++) {
        // Not idempotent, as a conditional write is, and so sent only once.
        get(
            send(
                requests,
                false,
                "DELETE FROM %s WHERE persistence_id = '%s'".formatted(table, id)));
      }
    } finally {
      cassandra.node(2).resume();
      session.forceCloseAsync();
    }
  }

  private static CompletionStage<?> send(Requests requests, boolean isIdempotent, String cql) {
    return requests.send(
        SimpleStatement.newInstance(cql)
            .setExecutionProfileName("holdfast")
            .setIdempotent(isIdempotent),
        () -> cql);
  }
}
