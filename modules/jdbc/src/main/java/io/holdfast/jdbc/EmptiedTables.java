// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The tables that an operator has emptied for a rebuild. A slow or frozen node may have committed
 * rows since, even during a pause. So the rebuild's transaction checks the tables while it holds
 * the locks of all offsets. It does not delete rows, because a request must not be able to empty
 * any table that the service can write.
 */
record EmptiedTables(List<String> names) {
  private static final String WORD = "[\\p{L}\\p{N}_]+";
  private static final String QUOTED = "[\\p{L}\\p{N}_ -]+";
  private static final String PART = "(%s|\"%s\"|`%s`)".formatted(WORD, QUOTED, QUOTED);
  private static final Pattern NAME = Pattern.compile("(%s\\.)?%s".formatted(PART, PART));

  void requireEmpty(Connection connection) throws SQLException {
    for (String name : names) {
      if (!NAME.matcher(name.strip()).matches()) {
        throw new IllegalArgumentException(
            "'%s' is not a table name. Use a name such as payments, shop.payments or \"Payments\""
                .formatted(name));
      }
      try (Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery("SELECT 1 FROM " + name + " LIMIT 1")) {
        if (rows.next()) {
          throw new IllegalArgumentException(
              "table %s has rows, so events would be applied twice. Pause the read model, empty all its tables again, and repeat the rebuild"
                  .formatted(name));
        }
      } catch (SQLException e) {
        throw new SQLException(
            "could not read table %s; check its name, and repeat the rebuild. %s"
                .formatted(name, e.getMessage()),
            e.getSQLState(),
            e.getErrorCode(),
            e);
      }
    }
  }
}
