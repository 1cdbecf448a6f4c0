// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.eventstore.EventStore;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.ChildJvm;
import io.holdfast.test.MariaDb;
import io.holdfast.test.Patience;
import io.holdfast.test.Postgres;
import io.holdfast.testkit.CassandraExtension;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One process runs a read model in each database, so that the test waits for both at once. */
@Tag("slow")
@Tag("sql")
@EnabledIf("hasDatabases")
class FrozenNodeTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final List<String> NAMES = List.of("in-postgres", "in-mariadb");

  static boolean hasDatabases() {
    return Postgres.canTest() && MariaDb.canTest();
  }

  @Test
  void theSuccessorNamesTheLockAndGoesOn() throws Exception {
    Config config =
        ConfigFactory.parseString(
                """
                pekko.cluster {
                  downing-provider-class = "" # The test downs the frozen node.
                  failure-detector { heartbeat-interval = 300 ms, acceptable-heartbeat-pause = 2 s }
                  sharding.retry-interval = 300 ms
                }
                holdfast.event-store { number-of-shards = 4, append-timeout = 30 s, read-timeout = 30 s }
                """)
            .withFallback(
                TestConfig.node(CASSANDRA, KEYSPACES.empty(), ReadModelContract.SETTINGS));
    BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    ChildJvm frozen =
        ChildJvm.startSmall(
            "frozen",
            System.getProperty("java.class.path"),
            ProcessBuilder.Redirect.PIPE,
            List.of(FrozenNodeTest.class.getName()));
    frozen.readErrors(System.err::println);
    frozen.readAnswers(
        line -> {
          if (line.startsWith("> ")) {
            answers.add(line.substring(2));
          }
        },
        () -> {});
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "bookings", config);
    try (Postgres postgres = new Postgres();
        MariaDb mariaDb = new MariaDb();
        HikariDataSource first = EffectLog.pool(postgres.url());
        HikariDataSource second = EffectLog.pool(mariaDb.url("seats"));
        Connection operator = DriverManager.getConnection(postgres.url())) {
      List<HikariDataSource> pools = List.of(first, second);
      pools.forEach(pool -> pool.setMaximumPoolSize(4));
      pools.forEach(pool -> pool.setConnectionTimeout(Patience.LIMIT.toMillis()));
      List<EffectLog> logs = pools.stream().map(pool -> new EffectLog(pool).create()).toList();
      // This session is silent for longer, and holds an offset that no instance uses.
      logs.get(0).execute(JdbcReadModel.schema());
      logs.get(0).execute("INSERT INTO holdfast_offsets VALUES ('in-postgres', 9, '10/')");
      operator.setAutoCommit(false);
      EffectLog.execute(operator, "SELECT * FROM holdfast_offsets FOR UPDATE");
      EventStore store = join(system, system.address());
      get(store.streams("Booking", Booking.class).append("1", new Booked(1), new Booked(2)));

      frozen.send(config.root().render(ConfigRenderOptions.concise()));
      frozen.send(system.address().toString());
      pools.forEach(pool -> frozen.send(pool.getJdbcUrl()));
      String address = Patience.take(answers);
      assertThat(Patience.take(answers)).as("the second transaction").isEqualTo(address);
      List<JdbcReadModel> models =
          NAMES.stream()
              .map(name ->
                  JdbcReadModel.builder(pools.get(NAMES.indexOf(name)), name)
                      .handlerTimeout(Duration.ofSeconds(2))
                      .build(store.streams("Booking", Booking.class), EffectLog::add)
                      .start())
              .toList();
      models.forEach(model -> get(model.subscription().started()));
      frozen.freeze();
      Cluster.get(system).manager().tell(new Down(AddressFromURIString.parse(address)));

      ReadModelContract.awaitError(models.get(0), "lock", "holdfast_offsets", "held by session");
      ReadModelContract.awaitError(models.get(1), "lock", "holdfast_offsets");
      for (EffectLog log : logs) {
        await().until(() -> log.count("effects") > 0);
      }
      models.forEach(ReadModelContract::catchUp);
      logs.forEach(log -> log.assertEqualTo(store, List.of("Booking|1")));
      assertThat(operator.isValid(0)).as("the session that is not Holdfast's").isTrue();
    } finally {
      frozen.kill();
      Stages.end(system);
    }
  }

  private static EventStore join(ActorSystem<?> system, Address seed) {
    Cluster.get(system).manager().tell(Join.create(seed));
    EventStore store = EventStore.of(system, Booking.class);
    get(store.ready());
    return store;
  }

  /** Stays in its first transactions. Its input has the configuration, the seed and the URLs. */
  public static void main(String[] arguments) throws IOException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "bookings", ConfigFactory.parseString(input.readLine()));
    EventStore store = join(system, AddressFromURIString.parse(input.readLine()));
    for (String name : NAMES) {
      JdbcReadModel.of(
              EffectLog.pool(input.readLine()),
              name,
              store.streams("Booking", Booking.class),
              (connection, event) -> {
                EffectLog.add(connection, event);
                System.out.println("> " + system.address());
                new CountDownLatch(1).await();
              })
          .start();
    }
    input.readLine();
    Runtime.getRuntime().halt(0);
  }
}
