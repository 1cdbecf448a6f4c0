// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.api.core.tracker.RequestTracker;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("sample")
class OrderTableTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  /** Records the consistency of reads and writes. The driver creates it by name. */
  public static final class Levels implements RequestTracker {
    private static final Queue<String> RECORDED = new ConcurrentLinkedQueue<>();

    public Levels(DriverContext context) {}

    @Override
    public void onSuccess(
        Request request,
        long latencyNanos,
        DriverExecutionProfile profile,
        Node node,
        String logPrefix) {
      if (request instanceof SimpleStatement statement
          && !statement.getQuery().startsWith("CREATE")) {
        RECORDED.add(statement.getQuery().split(" ", 2)[0] + " " + statement.getConsistencyLevel());
      }
    }

    @Override
    public void close() {}
  }

  @ParameterizedTest
  @CsvSource({"quorum, QUORUM", "local-quorum, LOCAL_QUORUM"})
  void hasTheConsistencyOfTheStore(String setting, String level) throws Exception {
    String keyspace = CASSANDRA.newKeyspaceName();
    CASSANDRA
        .session()
        .execute(
            "CREATE KEYSPACE %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"
                .formatted(keyspace));
    Config config =
        ConfigFactory.parseString(
                """
                pekko { actor.provider = local, coordinated-shutdown.exit-jvm = off }
                holdfast.cassandra { keyspace = %s, consistency = %s, connect.timeout = 2 minutes }
                datastax-java-driver {
                  advanced {
                    request-tracker.classes = ["%s"]
                    connection.connect-timeout = 2 minutes
                    connection.init-query-timeout = 2 minutes
                    control-connection.timeout = 2 minutes
                    heartbeat.timeout = 2 minutes
                  }
                  profiles.holdfast.basic.request.timeout = 2 minutes
                  profiles.holdfast.basic.request.page-size = 2
                }
                """
                    .formatted(keyspace, setting, Levels.class.getName()))
            .withFallback(CASSANDRA.config())
            .withFallback(ConfigFactory.load());
    OrderRow row = new OrderRow("Order|17", 1, Instant.EPOCH, OrderState.NEW);
    Levels.RECORDED.clear();
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "orders", config);
    try {
      OrderTable table = new OrderTable(system);
      Patience.get(table.put(row));
      assertThat(Patience.get(table.get(row.orderId()))).contains(row);
      await()
          .untilAsserted(() ->
              assertThat(Levels.RECORDED).containsExactly("INSERT " + level, "SELECT " + level));

      for (int i = 1; i <= 5; i++) {
        Patience.get(table.put(new OrderRow("Order|" + i, 1, Instant.EPOCH, OrderState.NEW)));
      }
      assertThat(Patience.get(table.page("", 5))).as("three pages of the driver").hasSize(5);
    } finally {
      system.terminate();
      Patience.get(system.getWhenTerminated());
    }
  }
}
