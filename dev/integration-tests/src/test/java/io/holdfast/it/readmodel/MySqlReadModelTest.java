// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.test.MySql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The contract on MySQL, with the events in memory. */
@Tag("slow")
@Tag("sql")
@EnabledIf("io.holdfast.test.MySql#canTest")
class MySqlReadModelTest extends InnoDbContract {
  private static MySql server;

  @BeforeAll
  static void startServer() throws IOException {
    server = new MySql();
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  /** The handler lowers the limit that it finds, so that the test need not wait for 30 s. */
  @Test
  void theServerEndsTheTransactionOfASilentNode() {
    CompletableFuture<Integer> limit = new CompletableFuture<>();
    then =
        (connection, event) -> {
          if (calls.get() == 1) {
            JdbcTemplate session =
                new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            limit.complete(session.queryForObject("SELECT @@wait_timeout", Integer.class));
            Long id = session.queryForObject("SELECT CONNECTION_ID()", Long.class);
            session.execute("SET wait_timeout = 1");
            await().until(() -> log.count("information_schema.processlist WHERE id = " + id) == 0);
          }
        };
    append("a", new Booked(1));
    assertComplete(start());
    assertThat(get(limit)).isEqualTo(30);
    assertThat(calls).hasValue(2);
  }

  /** The statements of {@code mysqldump}, which is not part of the server's package. */
  @Override
  List<Runnable> dump() {
    JdbcTemplate jdbc = new JdbcTemplate(pool);
    log.execute("CREATE DATABASE old_" + name);
    List<Runnable> script = new ArrayList<>();
    for (String table : jdbc.queryForList("SHOW TABLES", String.class)) {
      String copy = "old_%s.%s".formatted(name, "`" + table + "`");
      log.execute("CREATE TABLE %s AS SELECT * FROM %s".formatted(copy, table));
      Object create = jdbc.queryForMap("SHOW CREATE TABLE " + table).get("Create Table");
      script.add(() ->
          log.execute(
              "DROP TABLE %1$s; %2$s; INSERT INTO %1$s SELECT * FROM %3$s"
                  .formatted(table, create, copy)));
    }
    return script;
  }

  @Override
  String endlessQuery() {
    return "SELECT SLEEP(3600) FROM (SELECT 1 UNION SELECT 2) two";
  }

  @Override
  String newSchema(String schema) {
    return server.url(schema);
  }

  /** A row for each wait; there are few. */
  @Override
  String blockedSessions() {
    return "information_schema.innodb_metrics, (SELECT 1 AS nr UNION SELECT 2) two"
        + " WHERE name = 'lock_row_lock_current_waits' AND nr <= count";
  }
}
