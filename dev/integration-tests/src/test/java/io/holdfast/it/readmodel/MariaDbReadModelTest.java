// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.MariaDb;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** The contract on MariaDB, with the events in memory. */
@Tag("slow")
@Tag("sql")
@EnabledIf("io.holdfast.test.MariaDb#canTest")
class MariaDbReadModelTest extends InnoDbContract {
  private static MariaDb server;

  @BeforeAll
  static void startServer() throws IOException {
    server = new MariaDb();
  }

  @AfterAll
  static void stopServer() {
    server.close();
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

  @Test
  void goesOnAfterARestartThatRenewsTheTimesOfItsFiles() throws IOException {
    JdbcReadModel model = startWithTotals();
    server.restart();
    pool.getHikariPoolMXBean().softEvictConnections();
    append("a", new Booked(2));
    assertComplete(model);
  }

  @Test
  void leavesNoVariablesOnItsSessions() {
    pool.setMaximumPoolSize(1);
    append("a", new Booked(1));
    assertComplete(start());
    assertThat(log.count("information_schema.user_variables")).isZero();
  }

  @Override
  List<Runnable> dump() {
    String script = server.dump(name);
    // The last lines restore the settings of the session that has run the first ones.
    return Stream.of(
            script
                .substring(0, script.indexOf("/*!40103 SET TIME_ZONE=@OLD_TIME_ZONE"))
                .split("(?=DROP TABLE)"))
        .skip(1)
        .<Runnable>map(table -> () -> server.load(name, table))
        .toList();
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
