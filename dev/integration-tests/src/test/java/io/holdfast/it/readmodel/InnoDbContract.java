// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** The contract on MariaDB and MySQL, with the events in memory. */
abstract class InnoDbContract extends InMemoryStoreContract {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimeoutEndsAStatementThatHangs(boolean isOfFramework) {
    assertATimeoutEnds("SELECT SLEEP(3600)", isOfFramework);
  }

  @Test
  void aLockParksNothingIfTheHandlersOwnTimeoutEndsTheWait() throws SQLException {
    assertALockParksNothing();
  }

  /** InnoDB rolls back the whole of the smaller transaction, and then begins another one. */
  @Test
  void losesNothingIfTheHandlerCatchesADeadlock() throws SQLException {
    log.execute(
        "CREATE TABLE locks (nr INT PRIMARY KEY); INSERT INTO locks VALUES "
            + IntStream.rangeClosed(1, 2_000).mapToObj("(%s)"::formatted).collect(joining(", ")));
    CompletableFuture<Void> caught = new CompletableFuture<>();
    then =
        (connection, event) -> {
          if (calls.get() == 49) {
            EffectLog.execute(connection, "DELETE FROM locks WHERE nr = 1");
            try {
              EffectLog.execute(connection, "DELETE FROM locks WHERE nr = 2");
            } catch (SQLTransactionRollbackException deadlock) {
              caught.complete(null);
              EffectLog.execute(connection, "DELETE FROM locks WHERE nr = 2");
            }
          }
        };
    append("a", Collections.nCopies(51, new Booked(1)).toArray(Booking[]::new));
    JdbcReadModel model;
    try (Connection other = pool.getConnection()) {
      other.setAutoCommit(false);
      EffectLog.execute(other, "DELETE FROM locks WHERE nr > 1");
      model = start();
      await().until(() -> log.count(blockedSessions()) > 0);
      EffectLog.execute(other, "DELETE FROM locks WHERE nr = 1");
      get(caught);
      other.rollback();
    }
    assertComplete(model);
    assertThat(log.count("effects")).isEqualTo(51);
  }

  @Test
  void aStatementMayTakeLongerThanTheLimitForAnswers() {
    assertASlowStatementSucceeds("SELECT SLEEP(1.5)");
  }

  /** Without its comments, the script makes the tables of earlier releases. */
  private void createFormerTables() {
    log.execute(JdbcReadModel.schema().replaceAll("/\\*.*?\\*/", ""));
  }

  @Test
  void mendsTheTablesOfEarlierReleasesAndKeepsTheirRows() {
    createFormerTables();
    append("ab", new Booked(1), new Booked(2));
    append("aB", new Booked(1));
    log.execute("INSERT INTO holdfast_offsets VALUES ('%s', 0, '1/')".formatted(name));
    log.execute("INSERT INTO holdfast_streams VALUES ('%1$s', '%1$s|ab', 1)".formatted(name));
    builder.batchSize(1);

    catchUp(start());
    assertThat(log.count("effects WHERE BINARY stream LIKE '%ab'")).isEqualTo(1);
    assertThat(log.count("effects WHERE BINARY stream LIKE '%aB'")).isEqualTo(1);
  }

  @Test
  void altersNoTablesThatItMayNotCreate() {
    createFormerTables();
    builder.createTables(false);
    assertRefusesUntilMended("ALTER TABLE holdfast_streams");
  }

  @Test
  void refusesTablesThatIgnoreCaseOrHaveNoTransactions() {
    createFormerTables();
    log.execute("ALTER TABLE holdfast_offsets ENGINE = MyISAM, CONVERT TO CHARACTER SET ascii");
    assertRefusesUntilMended(
        "ALTER TABLE holdfast_offsets ENGINE",
        "ALTER TABLE holdfast_streams",
        "ALTER TABLE holdfast_batches",
        "ALTER TABLE holdfast_parked");
  }

  @Test
  void createsTablesWithRoomForLongOffsetsAndLargeBatches() {
    append("a", new Booked(1));
    assertComplete(start());
    log.execute(
        """
        INSERT INTO holdfast_offsets VALUES ('other', 0, REPEAT('x', 3000000));
        INSERT INTO holdfast_batches VALUES ('other', 0, 0, 1, REPEAT('x', 3000000))\
        """);
    assertThat(log.count("holdfast_offsets WHERE LENGTH(feed_offset) = 3000000")).isEqualTo(1);
    assertThat(log.count("holdfast_batches WHERE LENGTH(versions) = 3000000")).isEqualTo(1);
  }

  @Test
  void leavesTheSettingsOfItsConnectionsAsTheyWere() {
    pool.setMaximumPoolSize(1);
    log.execute("SET innodb_lock_wait_timeout = 77");
    JdbcTemplate session = new JdbcTemplate(pool);
    String settings = "SHOW VARIABLES WHERE variable_name RLIKE 'timeout|isolation'";
    List<Map<String, Object>> before = session.queryForList(settings);
    append("a", new Booked(1));
    JdbcReadModel model = start();
    get(model.rebuild(EffectLog::clear));
    assertComplete(model);
    assertThat(session.queryForList(settings)).isEqualTo(before);
  }

  /** The script of a dump, in one part for each table. */
  abstract List<Runnable> dump();

  /**
   * The table {@code effects} comes before Holdfast's tables in a dump, and the totals after them.
   */
  JdbcReadModel startWithTotals() {
    log.execute("CREATE TABLE IF NOT EXISTS totals AS SELECT 0 AS total");
    then =
        (connection, event) -> EffectLog.execute(connection, "UPDATE totals SET total = total + 1");
    append("a", new Booked(1));
    JdbcReadModel model = start();
    catchUp(model);
    awaitOldTables();
    return model;
  }

  /** The server knows only the second in which a table was created. */
  @Override
  void awaitOldTables() {
    await()
        .until(() ->
            log.count(
                    "information_schema.tables WHERE table_schema = DATABASE() AND create_time >= NOW() - INTERVAL 1 SECOND")
                == 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("essential")
  void waitsForResumeWhileAndAfterADumpIsLoaded(boolean isNodeReplaced) {
    assertWaitsForADump(isNodeReplaced);
  }

  @Test
  void waitsForADumpOnTablesFromFlyway(@TempDir Path folder) throws IOException {
    migrateWithFlyway(folder);
    assertWaitsForADump(/* isNodeReplaced= */ false);
  }

  @Test
  void showsAMissingGuardWithTheStatementThatAddsIt() {
    log.execute(JdbcReadModel.schema() + "DROP TABLE 0_holdfast");
    builder.createTables(false);
    JdbcReadModel model = startWithTotals();

    String warning = status(model).error().orElse("");
    assertThat(warning).contains("0_holdfast", "twice", "CREATE TABLE");
    SubscriptionOperations tool = SubscriptionOperations.of(system(), store());
    await().until(() -> warning.equals(Patience.get(tool.show(name)).instances().get(0).error()));
    log.execute(warning.substring(warning.indexOf("CREATE TABLE")));

    await().until(() -> status(model).error().isEmpty() && log.count("0_holdfast") == 1);
    await().until(() -> Patience.get(tool.show(name)).instances().get(0).error() == null);
    append("a", new Booked(2));
    assertComplete(model);
  }

  private void assertWaitsForADump(boolean isNodeReplaced) {
    JdbcReadModel model = startWithTotals();
    List<Runnable> script = dump();
    int events = 1;
    for (Runnable table : script) {
      table.run();
      if (isNodeReplaced) {
        model = startOnNewNode();
      }
      append("a", new Booked(++events));
      JdbcReadModel waiting = model;
      await().until(() -> calls.get() > 1 || status(waiting).attempts() > 1);
      assertThat(calls).hasValue(1);
      awaitError(model, "anew", "resume()");
    }
    get(model.subscription().resume());
    assertComplete(model);
    assertThat(log.count("totals WHERE total = " + events)).isEqualTo(1);

    model = startOnNewNode();
    append("a", new Booked(0));
    assertComplete(model);
  }

  /** A script creates a table, and fills it with a later statement. */
  @Test
  void aNewNodeWaitsWhileTheTableWithItsStampIsStillEmpty() {
    startWithTotals();
    List<Runnable> script = dump();
    script.subList(0, script.size() - 1).forEach(Runnable::run);
    log.execute("DELETE FROM holdfast_streams");

    JdbcReadModel model = startOnNewNode();
    append("a", new Booked(2));

    await().until(() -> calls.get() > 1 || status(model).attempts() > 1);
    assertThat(calls).hasValue(1);
    awaitError(model, "anew", "resume()");
  }

  JdbcReadModel startOnNewNode() {
    replaceNode("");
    builder = named(pool, name);
    return start();
  }

  /** It must not take its own addition for a restore. */
  @Test
  void addsTheFirstTableToThoseOfAnEarlierRelease() {
    String script = JdbcReadModel.schema();
    log.execute(script.substring(script.indexOf(";\n") + 2));
    builder.createTables(false);
    append("a", new Booked(1));
    assertComplete(start());
    String first =
        "information_schema.tables WHERE table_schema = DATABASE() AND table_name = '0_holdfast'";
    assertThat(log.count(first)).isZero();

    JdbcReadModel model = startOnNewNode();
    append("a", new Booked(2));
    assertComplete(model);
    assertThat(log.count(first)).isEqualTo(1);
  }

  /** A replica has another id, its own times of creation, and fewer events. */
  @Test
  void goesOnAfterAFailOverToAReplicaThatIsBehind() {
    JdbcReadModel model = startWithTotals();
    List<Runnable> script = dump();
    append("a", new Booked(2));
    catchUp(model);
    script.forEach(Runnable::run);
    log.execute("SET GLOBAL server_id = 2");
    assertComplete(model);
    assertThat(log.count("totals WHERE total = 2")).isEqualTo(1);
  }
}
