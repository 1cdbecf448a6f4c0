// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.MariaDb;
import io.holdfast.test.Patience;
import io.holdfast.test.Postgres;
import io.holdfast.testkit.InMemoryEventStore;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Read models are renamed and deleted with their rows in SQL. */
@Tag("sql")
class ReadModelNamesTest {
  /** It is stored as a hash. */
  private static final String NAME = "Order list";

  private static final List<String> TABLES =
      List.of("holdfast_offsets", "holdfast_streams", "holdfast_batches", "holdfast_parked");

  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "names",
          ConfigFactory.parseString(
                  "pekko.actor.provider = local, holdfast.subscription.poll-interval = 50 ms")
              .withFallback(ConfigFactory.load()));
  private EventStore store = InMemoryEventStore.builder(system).start();
  private DataSource database = inMemory();
  private volatile boolean parks = true;

  private static DataSource inMemory() {
    return new DriverManagerDataSource(
        "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=%s"
            .formatted(UUID.randomUUID(), Patience.LIMIT.toMillis()));
  }

  @AfterEach
  void stop() {
    Stages.end(system);
  }

  private void append(String... streams) {
    for (String stream : streams) {
      get(store.append(AppendEventInput.of(stream, "Paid", Map.of())));
    }
  }

  private JdbcReadModel caughtUp(String name) {
    JdbcReadModel model =
        JdbcReadModel.builder(database, name)
            .instances(2)
            .onFailure(FailurePolicy.parkStream())
            .build(
                store,
                (connection, event) -> {
                  if (parks && event.streamId().equals("bad")) {
                    throw new ParkEventException("invalid");
                  }
                  EffectLog.add(connection, event);
                })
            .start();
    get(model.subscription().awaitCaughtUp(Patience.LIMIT));
    return model;
  }

  private void renameRebuildAndDelete(EffectLog log) {
    append("good", "bad", "bad");
    caughtUp("orders");
    get(JdbcReadModel.rename(store, database, "orders", NAME));
    append("good", "bad");
    JdbcReadModel renamed = caughtUp(NAME);
    assertThat(get(renamed.subscription().parked())).hasSize(3);
    parks = false;
    get(renamed.subscription().replayParked());
    log.assertEqualTo(store, List.of("good", "bad"));

    parks = true;
    get(renamed.rebuild(EffectLog::clear));
    get(renamed.subscription().awaitCaughtUp(Patience.LIMIT));
    get(JdbcReadModel.delete(store, database, NAME));
    assertThat(TABLES).allSatisfy(table -> assertThat(log.count(table)).isZero());

    log.execute("DELETE FROM effects");
    parks = false;
    get(caughtUp(NAME).subscription().stop());
    log.assertEqualTo(store, List.of("good", "bad"));
  }

  @Test
  void continuesUnderANewNameAndBeginsAnewAfterItsDeletion() {
    renameRebuildAndDelete(new EffectLog(database).create());
  }

  @Test
  @Tag("slow")
  @EnabledIf("io.holdfast.test.MariaDb#canTest")
  void doesTheSameOnMariaDb() throws IOException {
    try (MariaDb server = new MariaDb()) {
      database = new DriverManagerDataSource(server.url("shop"));
      renameRebuildAndDelete(new EffectLog(database).create());
    }
  }

  /** The grants are those of {@code docs/operations/sql-databases.md}. */
  @Test
  @Tag("slow")
  @EnabledIf("io.holdfast.test.Postgres#canTest")
  void needsOnlyTheGrantsOfTheManual() throws IOException {
    try (Postgres postgres = new Postgres()) {
      EffectLog owner = new EffectLog(new DriverManagerDataSource(postgres.url())).create();
      owner.execute(JdbcReadModel.schema());
      owner.execute(
          """
          CREATE ROLE shop LOGIN PASSWORD 'shop';
          REVOKE ALL ON SCHEMA public FROM PUBLIC;
          GRANT USAGE ON SCHEMA public TO shop;
          GRANT SELECT, INSERT, UPDATE, DELETE
            ON holdfast_offsets, holdfast_streams, holdfast_batches, holdfast_parked TO shop;
          GRANT INSERT, DELETE ON effects TO shop;
          """);
      database =
          new DriverManagerDataSource(
              postgres.url().replaceFirst("user=.*", "user=shop&password=shop"));
      assertThat(
              new EffectLog(database)
                  .count("pg_user WHERE usename = current_user AND NOT usesuper"))
          .isEqualTo(1);
      owner.execute("ALTER ROLE shop SET default_transaction_isolation = serializable");
      database = afterATestQuery(database);

      renameRebuildAndDelete(owner);
    }
  }

  /** A pool without auto-commit may lend a connection on which it has begun a transaction. */
  private static DataSource afterATestQuery(DataSource database) {
    return new DelegatingDataSource(database) {
      @Override
      public Connection getConnection() throws SQLException {
        Connection connection = super.getConnection();
        connection.setAutoCommit(false);
        EffectLog.execute(connection, "SELECT 1");
        return connection;
      }
    };
  }

  @Test
  void deletesRowsThatHaveOutlivedTheirSubscription() {
    EffectLog log = new EffectLog(database).create();
    append("good");
    get(caughtUp(NAME).subscription().stop());

    store = InMemoryEventStore.builder(system).start();
    get(JdbcReadModel.delete(store, database, NAME));
    assertThat(TABLES).allSatisfy(table -> assertThat(log.count(table)).isZero());
  }

  /** A read model stores the stamp of its tables before its first offset. */
  @Test
  void takesANameThatHasLeftRowsButNoOffset() {
    EffectLog log = new EffectLog(database).create();
    append("good");
    caughtUp("orders");
    log.execute(
        "INSERT INTO holdfast_streams VALUES ('orders', '#server', 1), ('list', '#server', 2)");

    get(JdbcReadModel.rename(store, database, "orders", "list"));
    assertThat(log.count("holdfast_streams WHERE stream_key = '#server' AND version = 2")).isZero();
    append("good");
    caughtUp("list");
    log.assertEqualTo(store, List.of("good"));
  }

  @Test
  void changesNothingWithoutTheRightDatabase() {
    EffectLog log = new EffectLog(database).create();
    append("good");
    JdbcReadModel model = caughtUp(NAME);
    DataSource wrong = inMemory();

    assertThat(failure(DurableSubscription.delete(store, NAME), RejectedException.class))
        .hasMessageContaining("JdbcReadModel");
    failure(JdbcReadModel.delete(store, wrong, NAME), RejectedException.class);
    new EffectLog(wrong).execute(JdbcReadModel.schema());
    failure(JdbcReadModel.rename(store, wrong, NAME, "orders"), RejectedException.class);

    append("good");
    get(model.subscription().awaitCaughtUp(Patience.LIMIT));
    log.assertEqualTo(store, List.of("good"));
  }
}
