// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.it.readmodel.Booking.Upgraded;
import io.holdfast.it.readmodel.ReadModelsGuideTest.CustomerRegistered;
import io.holdfast.it.readmodel.ReadModelsGuideTest.Invoices;
import io.holdfast.it.readmodel.ReadModelsGuideTest.OrderPaid;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.OwnThread;
import io.holdfast.test.Patience;
import io.holdfast.test.PgBouncer;
import io.holdfast.test.Postgres;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The contract on PostgreSQL, with the events and the subscription in Cassandra. */
@Tag("slow")
@Tag("sql")
@EnabledIf("io.holdfast.test.Postgres#canTest")
class PostgresReadModelTest extends ReadModelContract {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static Postgres postgres;
  private static TestCluster cluster;

  @BeforeAll
  static void startServers() throws IOException {
    postgres = new Postgres();
    cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            1,
            SETTINGS + "holdfast.subscription.max-backoff = 400 ms\n",
            ReadModelContract::configured);
  }

  @AfterAll
  static void stop() {
    cluster.close();
    postgres.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimeoutEndsAStatementThatHangs(boolean isOfFramework) {
    assertATimeoutEnds(endlessQuery(), isOfFramework);
  }

  @Test
  void aLockParksNothingIfTheHandlersOwnTimeoutEndsTheWait() throws SQLException {
    assertALockParksNothing();
  }

  @Test
  void aStatementMayTakeLongerThanTheLimitForAnswers() {
    assertASlowStatementSucceeds("SELECT pg_sleep(1.5)");
  }

  /** The other instances and rebuilds end a session whose last statement is 30 s old. */
  @Test
  void showsSignsOfLifeWhileTheHandlerPauses() {
    String paused =
        "pg_stat_activity WHERE state = 'idle in transaction' AND backend_xid IS NOT NULL"
            + " AND state_change > xact_start + interval '9 s'";
    then = (connection, event) -> await().until(() -> log.count(paused) > 0);
    append("a", new Booked(1));
    assertComplete(start());
    assertThat(calls).hasValue(1);
  }

  @Test
  void limitsTheWaitForAnswersInItsOwnTransactionsOnly() throws SQLException {
    CompletableFuture<Integer> limit = new CompletableFuture<>();
    then = (connection, event) -> limit.complete(connection.getNetworkTimeout());
    pool.setMaximumPoolSize(1);
    append("a", new Booked(1));
    assertComplete(start());
    assertThat(Duration.ofMillis(get(limit))).hasMinutes(5);
    try (Connection connection = pool.getConnection()) {
      assertThat(connection.getNetworkTimeout()).isZero();
    }
    assertThat(log.count("pg_settings WHERE name = 'lock_timeout' AND setting = '0'")).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void parksAnEventWhoseHandlerSwallowsAnError(boolean goesOn) {
    assertParks(
        connection -> {
          try {
            EffectLog.execute(connection, "SELECT 1 / 0");
          } catch (SQLException swallowed) {
            if (goesOn) {
              EffectLog.execute(connection, "SELECT 1");
            }
          }
        },
        "transaction is aborted");
  }

  @Test
  void refusesATableWithoutItsKeyAndShortOffsets() {
    log.execute(JdbcReadModel.schema().replace("feed_offset TEXT", "feed_offset VARCHAR(255)"));
    log.execute("ALTER TABLE holdfast_streams DROP CONSTRAINT holdfast_streams_pkey");
    assertRefusesUntilMended("ALTER TABLE holdfast_streams", "ALTER TABLE holdfast_offsets");
  }

  /** The tables load in the order of their names: one stalls before the offsets, one after them. */
  @ParameterizedTest
  @ValueSource(strings = {"guests", "rooms"})
  void waitsForTheEndOfPgRestore(String stalling) throws SQLException {
    createStallingTable(stalling, 1);
    assertWaitsFor(() -> postgres.restoreDump(1), 1, "Unless a restore is still filling them");
  }

  @ParameterizedTest
  @ValueSource(strings = {"guests", "rooms"})
  void waitsForTheEndOfAScriptOfPgDump(String stalling) throws SQLException {
    createStallingTable(stalling, 1);
    JdbcReadModel model =
        waitingFor(postgres::restoreScript, 1, "Unless a restore is still filling them");
    get(model.subscription().resume());
    assertRestored(model);
  }

  /**
   * Jobs take the largest tables first. One stalls at once. The other fills Holdfast's tables, adds
   * their keys, and stalls before the totals.
   */
  @Test
  void waitsForTheEndOfAParallelPgRestore() throws SQLException {
    createStallingTable("guests", 10_000);
    createStallingTable("rooms", 2);
    log.execute(JdbcReadModel.schema());
    log.execute(
        """
        INSERT INTO holdfast_offsets SELECT 'other', nr, text FROM %1$s;
        INSERT INTO holdfast_streams SELECT 'other', text, nr FROM %1$s;
        INSERT INTO holdfast_batches SELECT 'other', nr, 0, 1, text FROM %1$s;
        INSERT INTO holdfast_parked SELECT 'other', text, nr, text FROM %1$s\
        """
            .formatted("guests WHERE nr < 100"));
    assertWaitsFor(() -> postgres.restoreDump(2), 2, "pg_restore is connected");
  }

  private void createStallingTable(String table, int rows) {
    log.execute(
        """
        CREATE OR REPLACE FUNCTION gate() RETURNS BOOLEAN AS 'SELECT pg_advisory_xact_lock(7) IS NOT NULL' LANGUAGE SQL;
        CREATE TABLE %1$s (nr INT CHECK (gate()), text TEXT);
        INSERT INTO %1$s SELECT nr, md5(nr::text) FROM generate_series(1, %2$s) nr\
        """
            .formatted(table, rows));
  }

  private void assertWaitsFor(Runnable restore, int jobs, String error) throws SQLException {
    assertRestored(waitingFor(restore, jobs, error));
  }

  private JdbcReadModel waitingFor(Runnable restore, int jobs, String error) throws SQLException {
    log.execute("CREATE TABLE totals AS SELECT 0 AS total");
    then =
        (connection, event) -> EffectLog.execute(connection, "UPDATE totals SET total = total + 1");
    appendBookings(100);
    JdbcReadModel model = start();
    catchUp(model);
    postgres.dump(name);
    appendBookings(50);
    catchUp(model);

    CompletionStage<Void> restored;
    try (Connection gate = DriverManager.getConnection(postgres.url())) {
      EffectLog.execute(gate, "SELECT pg_advisory_lock(7)");
      restored = OwnThread.run(restore);
      await()
          .until(() -> log.count("pg_locks WHERE locktype = 'advisory' AND NOT granted") == jobs);
      awaitError(model, error);
      failure(model.subscription().awaitCaughtUp(Duration.ofSeconds(1)), NotHandledException.class);
      assertThat(calls).hasValue(150);
    }
    get(restored);
    return model;
  }

  private void assertRestored(JdbcReadModel model) {
    assertComplete(model);
    assertThat(log.count("effects")).isEqualTo(150);
    assertThat(log.count("totals WHERE total = 150")).isEqualTo(1);
  }

  /**
   * The script stalls at an index, after Holdfast's keys and before that of the users. The first
   * resume is from before the restore. The second is stored as the command-line tool does it.
   */
  @Test
  void waitsForResumeWhileAScriptBuildsTheKeysOfTheApplication() throws SQLException {
    log.execute(
        """
        CREATE FUNCTION gated(nr INT) RETURNS INT IMMUTABLE AS 'SELECT nr FROM pg_advisory_xact_lock(7)' LANGUAGE SQL;
        CREATE TABLE rooms AS SELECT 1 AS nr;
        CREATE INDEX large ON rooms (gated(nr));
        CREATE TABLE users (id BIGINT);
        CREATE UNIQUE INDEX one_row_each ON users (id)\
        """);
    then =
        (connection, event) ->
            Invoices.run(
                connection,
                "INSERT INTO users VALUES (?) ON CONFLICT DO NOTHING",
                event.version() % 20);
    appendBookings(100);
    JdbcReadModel model = start();
    catchUp(model);
    postgres.dump(name);
    appendBookings(50);
    get(model.subscription().resume());
    catchUp(model);

    CompletionStage<Void> restored;
    try (Connection gate = DriverManager.getConnection(postgres.url())) {
      EffectLog.execute(gate, "SELECT pg_advisory_lock(7)");
      restored = OwnThread.run(postgres::restoreScript);
      await().until(() -> log.count("pg_locks WHERE locktype = 'advisory' AND NOT granted") == 1);
      await()
          .until(() ->
              log.count("users") > 20 || status(model).error().orElse("").contains("resume()"));
      assertThat(log.count("users")).isEqualTo(20);
    }
    get(restored);
    awaitError(model, "anew", "resume()");
    assertThat(calls).hasValue(150);

    get(SubscriptionRegistry.get(system(), store()).store().setPaused(name, false));
    assertComplete(model);
    assertThat(log.count("users")).isEqualTo(20);
  }

  /** It has two sessions, and gives each transaction the one that has been idle for longer. */
  private PgBouncer startPgBouncer() throws IOException {
    log.execute(
        "CREATE DATABASE %1$s; ALTER DATABASE %1$s SET default_transaction_isolation = serializable"
            .formatted(name));
    return new PgBouncer(
        postgres,
        Page.ofDocs("operations/sql-databases.md").blocks("properties").get(0).code()
            + "\ndefault_pool_size = 2\nserver_round_robin = 1");
  }

  /** The results of a query in both sessions of PgBouncer. */
  private static List<String> inBothSessions(DataSource database, String query)
      throws SQLException {
    try (Connection first = database.getConnection();
        Connection second = database.getConnection()) {
      first.setAutoCommit(false);
      second.setAutoCommit(false);
      return List.of(valueOf(first, query), valueOf(second, query));
    }
  }

  private static String valueOf(Connection connection, String query) {
    return String.valueOf(
        new JdbcTemplate(new SingleConnectionDataSource(connection, true))
            .queryForObject(query, String.class));
  }

  @Test
  @EnabledIf("io.holdfast.test.PgBouncer#canTest")
  void leavesNothingOnTheSessionsBehindPgBouncer() throws Exception {
    String level = "SHOW transaction_isolation";
    try (PgBouncer bouncer = startPgBouncer();
        HikariDataSource bounced = EffectLog.pool(bouncer.url(name) + "&prepareThreshold=0")) {
      bounced.setConnectionTimeout(Patience.LIMIT.toMillis());
      log = new EffectLog(bounced).create();
      assertThat(inBothSessions(bounced, level)).containsOnly("serializable");
      Set<String> ofHandler = ConcurrentHashMap.newKeySet();
      then = (connection, event) -> ofHandler.add(valueOf(connection, level));
      builder = named(bounced, name);
      appendBookings(3);
      JdbcReadModel model = start();
      assertComplete(model);

      CompletableFuture<String> ofRebuild = new CompletableFuture<>();
      get(
          model.rebuild(connection -> {
            ofRebuild.complete(valueOf(connection, level));
            EffectLog.clear(connection);
          }));
      assertComplete(model);

      assertThat(get(ofRebuild)).isEqualTo("read committed");
      assertThat(ofHandler).containsOnly("serializable");
      assertThat(inBothSessions(bounced, level)).containsOnly("serializable");
      assertThat(inBothSessions(bounced, "SHOW lock_timeout")).containsOnly("0");
      assertThat(
              inBothSessions(
                  bounced,
                  "SELECT COUNT(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()"))
          .containsOnly("0");
    }
  }

  /** Behind PgBouncer, a session lacks the statements that the driver has prepared in another. */
  @Test
  void aLostPreparedStatementParksNothingAndNamesTheSetting() {
    then = (connection, event) -> EffectLog.execute(connection, "EXECUTE prepared_elsewhere");
    append("a", new Booked(1));
    JdbcReadModel model = start();
    await().until(() -> calls.get() > 2 || !get(model.subscription().parked()).isEmpty());
    assertThat(get(model.subscription().parked())).isEmpty();
    awaitError(model, "prepared_elsewhere", "prepareThreshold=0");
  }

  /**
   * Each guest gives a seat up, and takes that of the other. So both orders of the streams fail.
   */
  @Test
  void theRemedyForUniqueValuesGetsThroughARebuildFromTheStreams() {
    log.execute(
        "CREATE TABLE users (id TEXT PRIMARY KEY, email TEXT, CONSTRAINT users_email_key UNIQUE (email))");
    then =
        (connection, event) ->
            Invoices.run(
                connection,
                "INSERT INTO users VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET email = excluded.email",
                event.streamId(),
                "address" + ((Booked) event.payload()).seat());
    append("a", new Booked(1), new Booked(3));
    append("b", new Booked(2), new Booked(1));
    append("a", new Booked(2));
    builder.onFailure(FailurePolicy.retryForever()).from(FeedOffset.now());
    JdbcReadModel model = start();

    get(model.rebuild(FeedOffset.streamsFirst(), EffectLog::clear));
    assertThat(awaitError(model, "duplicate key"))
        .contains(
            "no common order", "without UNIQUE", "docs/guide/read-models.md, \"Unique values\"");
    log.execute(Page.ofDocs("guide/read-models.md").blocks("sql").get(2).code());
    assertComplete(model);
    assertThat(log.count("users WHERE email = 'address2' AND id LIKE '%|a'")).isEqualTo(1);
    assertThat(log.count("users WHERE email = 'address1' AND id LIKE '%|b'")).isEqualTo(1);
  }

  /** The restore has dropped Holdfast's tables, and stalls before it drops the last other one. */
  @Test
  void aNodeThatStartsDuringPgRestoreCreatesNoTable() throws SQLException {
    log.execute(JdbcReadModel.schema() + "CREATE TABLE agents (nr INT)");
    postgres.dump(name);
    append("a", new Booked(1));

    CompletionStage<Void> restored;
    JdbcReadModel model;
    try (Connection gate = pool.getConnection()) {
      gate.setAutoCommit(false);
      EffectLog.execute(gate, "SELECT * FROM agents");
      restored = OwnThread.run(() -> postgres.restoreDump(1));
      await().until(() -> log.count(blockedSessions()) > 0);
      model = start();
      awaitError(model, "pg_restore is connected");
      assertThat(log.count("pg_tables WHERE schemaname = '" + name + "'")).isEqualTo(1);
      gate.rollback();
    }
    get(restored);
    assertComplete(model);
  }

  /** Each upgrade stands for an order, which is appended after the booking of its customer. */
  @Test
  void theRecipeForForeignKeysGetsThroughARebuildFromTheStreams() {
    log.execute(Page.ofDocs("guide/read-models.md").blocks("sql").get(1).code());
    AtomicBoolean followsRecipe = new AtomicBoolean();
    then =
        (connection, event) -> {
          if (event.payload() instanceof Booked booked) {
            Invoices.apply(connection, new CustomerRegistered("c" + booked.seat(), "Ada"));
          } else if (event.payload() instanceof Upgraded order && followsRecipe.get()) {
            Invoices.apply(connection, new OrderPaid("c" + order.seat(), 1));
          } else if (event.payload() instanceof Upgraded order) {
            Invoices.run(connection, "INSERT INTO invoices VALUES (?, 1)", "c" + order.seat());
          }
        };
    for (int i = 0; i < 20; i++) {
      append("customer" + i, new Booked(i));
      append("order" + i, new Upgraded(i));
    }
    builder.onFailure(FailurePolicy.retryForever()).from(FeedOffset.now());
    JdbcReadModel model = start();

    get(model.rebuild(FeedOffset.streamsFirst(), EffectLog::clear));
    awaitError(model, "|order", "docs/guide/read-models.md, \"Foreign keys\"");
    followsRecipe.set(true);
    assertComplete(model);
    assertThat(log.count("invoices JOIN customers ON id = customer WHERE name = 'Ada'"))
        .isEqualTo(20);
  }

  private void appendBookings(int count) {
    append("a", Collections.nCopies(count, new Booked(1)).toArray(Booking[]::new));
  }

  @Override
  ActorSystem<?> system() {
    return cluster.node(0).system();
  }

  @Override
  EventStore store() {
    return cluster.store(0);
  }

  @Override
  String endlessQuery() {
    return "SELECT pg_sleep(3600)";
  }

  @Override
  String newSchema(String schema) {
    new EffectLog(new DriverManagerDataSource(postgres.url())).execute("CREATE SCHEMA " + schema);
    return postgres.url() + "&currentSchema=" + schema;
  }

  @Override
  String blockedSessions() {
    return "pg_locks WHERE NOT granted";
  }
}
