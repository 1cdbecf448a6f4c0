// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.MariaDb;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract on MariaDB, with the events in memory. */
@Tag("slow")
@EnabledIf("io.holdfast.test.MariaDb#canTest")
class MariaDbReadModelTest extends InMemoryStoreContract {
  private static MariaDb server;

  @BeforeAll
  static void startServer() throws IOException {
    server = new MariaDb();
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimeoutEndsAStatementThatHangs(boolean isOfFramework) {
    assertATimeoutEnds("SELECT SLEEP(3600)", isOfFramework);
  }

  @Test
  void aLockParksNothingIfTheHandlersOwnTimeoutEndsTheWait() throws SQLException {
    assertALockParksNothing();
  }

  /** MariaDB rolls back the whole of the smaller transaction, and then begins another one. */
  @Test
  void losesNothingIfTheHandlerCatchesADeadlock() throws SQLException {
    log.execute("CREATE TABLE locks (nr INT PRIMARY KEY) AS SELECT seq AS nr FROM seq_1_to_2000");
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

  /** The handler lowers the server's limit from 30 s, so that the test need not wait as long. */
  @Test
  void aHandlerMayPauseForLongerThanANodeMayBeSilent() {
    then =
        (connection, event) -> {
          EffectLog.execute(connection, "SET idle_transaction_timeout = 12");
          log.execute("DO SLEEP(13)");
        };
    append("a", new Booked(1));
    assertComplete(start());
    assertThat(calls).hasValue(1);
  }

  /** Without its comments for MariaDB, the script makes the tables of earlier releases. */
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
    log.execute("ALTER TABLE holdfast_offsets ENGINE = Aria, CONVERT TO CHARACTER SET ascii");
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
        INSERT INTO holdfast_batches VALUES ('other', 0, 0, 1, REPEAT('x', 3000000))""");
    assertThat(log.count("holdfast_offsets WHERE LENGTH(feed_offset) = 3000000")).isEqualTo(1);
    assertThat(log.count("holdfast_batches WHERE LENGTH(versions) = 3000000")).isEqualTo(1);
  }

  @Test
  void leavesTheSettingsOfItsConnectionsAsTheyWere() {
    pool.setMaximumPoolSize(1);
    log.execute("SET innodb_lock_wait_timeout = 77");
    append("a", new Booked(1));
    assertComplete(start());
    assertThat(
            log.count(
                "DUAL WHERE @@innodb_lock_wait_timeout = 77 AND @@idle_transaction_timeout = 0"))
        .isEqualTo(1);
  }

  @Override
  String endlessQuery() {
    return "SELECT SUM(RAND()) FROM seq_1_to_1000000000000";
  }

  @Override
  String newSchema(String schema) {
    return server.url(schema);
  }

  /** MariaDB refreshes its tables about locks only if nobody has read them for a while. */
  @Override
  String blockedSessions() {
    return "information_schema.global_status, seq_1_to_10"
        + " WHERE variable_name = 'INNODB_ROW_LOCK_CURRENT_WAITS' AND seq <= variable_value";
  }
}
