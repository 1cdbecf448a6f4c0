// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.Patience;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

@Tag("sql")
class H2ReadModelTest extends InMemoryStoreContract {
  @Test
  @Tag("slow")
  void refusesKeysThatIgnoreCaseAndShortOffsets() {
    log.execute(
        JdbcReadModel.schema()
            .replace("stream_key VARCHAR", "stream_key VARCHAR_IGNORECASE")
            .replace("feed_offset TEXT", "feed_offset VARCHAR(255)"));
    assertRefusesUntilMended("ALTER TABLE holdfast_streams", "ALTER TABLE holdfast_offsets");
  }

  /** H2 alters a table by copying it, dropping it, and renaming the copy. */
  @ParameterizedTest
  @Tag("slow")
  @ValueSource(strings = {"HOLDFAST_OFFSETS", "HOLDFAST_STREAMS"})
  void createsNoTableInPlaceOfOneThatIsBeingAltered(String table) {
    log.execute(JdbcReadModel.schema().replace("versions TEXT", "versions VARCHAR(255)"));
    append("a", new Booked(1));
    JdbcReadModel model = start();
    awaitError(model, "ALTER TABLE holdfast_batches");

    log.execute("ALTER TABLE %s RENAME TO copied".formatted(table));
    String created = "information_schema.tables WHERE table_name = '%s'".formatted(table);
    await()
        .failFast("it has created " + table, () -> log.count(created) > 0)
        .until(() -> status(model).error().orElse("").contains("JdbcReadModel.schema()"));
    log.execute("ALTER TABLE holdfast_batches ALTER versions SET DATA TYPE TEXT");
    log.execute("ALTER TABLE copied RENAME TO " + table);
    assertComplete(model);
  }

  @Test
  @Tag("slow")
  @SuppressWarnings("JUnitMethodInvoked") // It examines the pool after that test.
  void aTimeoutLeavesTheSettingsOfItsConnectionAsTheyWere() throws SQLException {
    freesTheConnectionOfAHandlerThatIgnoresItsTimeout();
    try (Connection first = pool.getConnection();
        Connection second = pool.getConnection()) {
      for (Connection connection : List.of(first, second)) {
        JdbcTemplate session = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
        assertThat(session.queryForObject("SELECT LOCK_TIMEOUT()", Long.class))
            .isEqualTo(Patience.LIMIT.toMillis());
      }
    }
  }

  @Test
  @Tag("slow")
  void waitsForResumeAfterItsTablesWereGone(@TempDir Path folder) {
    append("a", new Booked(1));
    JdbcReadModel model = start();
    catchUp(model);
    log.execute("SCRIPT TO '%s'".formatted(folder.resolve("script")));
    append("a", new Booked(2));
    catchUp(model);

    log.execute("DROP ALL OBJECTS");
    awaitError(model, "no offset");
    log.execute("RUNSCRIPT FROM '%s'".formatted(folder.resolve("script")));
    awaitError(model, "anew", "resume()");
    assertThat(calls).hasValue(2);
    get(model.subscription().resume());
    assertComplete(model);
  }

  /** A backoff would last longer than the test waits. */
  @Test
  @Tag("slow")
  void retriesASerializationFailureWithoutABackoff() {
    replaceNode("holdfast.subscription { min-backoff = 1 h, max-backoff = 1 h }");
    then =
        (connection, event) -> {
          if (calls.get() <= 3) {
            throw new SQLException("could not serialize access", "40001");
          }
        };
    append("a", new Booked(1));
    assertComplete(start());
  }

  /** The database is down until the instance has stopped for the handover. */
  @Test
  @Tag("slow")
  void rescalesBeforeItHasCreatedItsTables() {
    AtomicBoolean isDown = new AtomicBoolean(true);
    DataSource late =
        new DelegatingDataSource(pool) {
          @Override
          public Connection getConnection() throws SQLException {
            if (isDown.get()) {
              throw new SQLException("the server is starting", "08001");
            }
            return super.getConnection();
          }
        };
    builder = named(late, name);
    append("a", new Booked(1));
    JdbcReadModel model = start();
    SubscriptionStore rows = SubscriptionRegistry.get(system(), store()).store();
    await().until(() -> get(rows.progress(name, 0)).isPresent());
    CompletionStage<Void> rescaled = model.subscription().rescale(2);
    await().until(() -> get(rows.progress(name, 0)).orElseThrow().state().equals("STOPPED"));

    isDown.set(false);
    get(rescaled);
    assertComplete(model);
  }

  @Override
  String endlessQuery() {
    return "SELECT SUM(RAND()) FROM SYSTEM_RANGE(1, 1000000000000)";
  }

  @Override
  String newSchema(String schema) {
    return "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=%s"
        .formatted(schema, Patience.LIMIT.toMillis());
  }

  @Override
  String blockedSessions() {
    return "information_schema.sessions WHERE blocker_id IS NOT NULL";
  }
}
