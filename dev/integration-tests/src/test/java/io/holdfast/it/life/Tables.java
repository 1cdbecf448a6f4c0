// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.it.life.Orders.Marked;
import io.holdfast.it.life.Wallets.Posted;
import io.holdfast.jdbc.JdbcReadModel;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;

/** The shop's read model in SQL. Its tables have no keys, so a repeated event shows. */
final class Tables {
  static final String SCHEMA =
      """
      CREATE TABLE names (stream VARCHAR, customer VARCHAR, name VARCHAR);
      CREATE TABLE statuses (stream VARCHAR, status VARCHAR);
      CREATE TABLE postings (stream VARCHAR, reference VARCHAR, cents BIGINT);
      """;

  private Tables() {}

  static JdbcReadModel start(EventStore store, DataSource database) {
    return JdbcReadModel.builder(database, "tables")
        .filter(FeedFilter.all().category("Customer", "Order", "Wallet"))
        .onErased((connection, customer) ->
            run(connection, "UPDATE names SET name = '' WHERE customer = ?", customer))
        .build(store, (connection, event) -> apply(connection, event.streamId(), event.payload()))
        .start();
  }

  private static void apply(Connection connection, String stream, Object event)
      throws SQLException {
    if (event instanceof Personal person) {
      run(
          connection,
          "INSERT INTO names VALUES (?, ?, ?)",
          stream,
          person.customer(),
          person.name());
    } else if (event instanceof Marked marked) {
      run(connection, "INSERT INTO statuses VALUES (?, ?)", stream, marked.status().name());
    } else if (event instanceof Posted posted) {
      run(
          connection,
          "INSERT INTO postings VALUES (?, ?, ?)",
          stream,
          posted.reference(),
          posted.cents());
    }
  }

  static void clear(Connection connection) throws SQLException {
    for (String table : List.of("names", "statuses", "postings")) {
      run(connection, "DELETE FROM " + table);
    }
  }

  static void run(Connection connection, String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      new ArgumentPreparedStatementSetter(values).setValues(statement);
      statement.executeUpdate();
    }
  }
}
