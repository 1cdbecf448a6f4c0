// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.Patience;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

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

  @Test
  @Tag("slow")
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
