// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.stream.Collectors.joining;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

/**
 * Sends Holdfast's statements of one transaction, in order. A statement whose result is not needed
 * yet may wait, and share the round trip of the next one. They remain separate statements: if one
 * waits for a lock, the next sees what the holder of that lock has committed. For one thread.
 */
final class Pipeline {
  interface RowReader {
    void read(ResultSet row) throws SQLException;
  }

  private interface ResultReader {
    void read(Statement executed) throws SQLException;
  }

  private record Step(String sql, List<?> values, ResultReader reader) {}

  private final Connection connection;
  private final boolean joinsStatements;
  private final UnaryOperator<String> qualify;
  private final List<Step> waiting = new ArrayList<>();

  /**
   * @param joinsStatements whether the driver takes several statements in one string. If not, no
   *     statement waits
   * @param qualify adds the schema to the tables in a statement
   */
  Pipeline(Connection connection, boolean joinsStatements, UnaryOperator<String> qualify) {
    this.qualify = qualify;
    this.connection = connection;
    this.joinsStatements = joinsStatements;
  }

  /** The connection, after all waiting statements have run. */
  Connection connection() throws SQLException {
    flush();
    return connection;
  }

  void query(String sql, List<?> values, RowReader reader) throws SQLException {
    queryLater(sql, values, reader);
    flush();
  }

  void queryLater(String sql, List<?> values, RowReader reader) throws SQLException {
    add(
        new Step(
            sql,
            values,
            executed -> {
              try (ResultSet rows = executed.getResultSet()) {
                while (rows.next()) {
                  reader.read(rows);
                }
              }
            }));
  }

  /** Returns the number of changed rows. */
  int update(String sql, List<?> values) throws SQLException {
    List<Integer> changed = new ArrayList<>();
    updateLater(sql, values, changed::add);
    flush();
    return changed.get(0);
  }

  void updateLater(String sql, List<?> values, IntConsumer changedRows) throws SQLException {
    add(new Step(sql, values, executed -> changedRows.accept(executed.getUpdateCount())));
  }

  void updateEach(String sql, List<List<?>> rows) throws SQLException {
    if (!rows.isEmpty()) {
      try (PreparedStatement statement = connection().prepareStatement(qualify.apply(sql))) {
        for (List<?> row : rows) {
          bind(statement, row);
          statement.addBatch();
        }
        statement.executeBatch();
      }
    }
  }

  private void add(Step step) throws SQLException {
    waiting.add(step);
    if (!joinsStatements) {
      flush();
    }
  }

  /** Runs the waiting statements. */
  void flush() throws SQLException {
    if (waiting.isEmpty()) {
      return;
    }
    List<Step> steps = List.copyOf(waiting);
    waiting.clear();
    try (PreparedStatement statement =
        connection.prepareStatement(
            qualify.apply(steps.stream().map(Step::sql).collect(joining(";"))))) {
      bind(statement, steps.stream().flatMap(step -> step.values().stream()).toList());
      statement.execute();
      for (int i = 0; i < steps.size(); i++) {
        if (i > 0) {
          statement.getMoreResults();
        }
        steps.get(i).reader().read(statement);
      }
    }
  }

  private static void bind(PreparedStatement statement, List<?> values) throws SQLException {
    for (int i = 0; i < values.size(); i++) {
      statement.setObject(i + 1, values.get(i));
    }
  }
}
