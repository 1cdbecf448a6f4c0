// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Ends the transaction of a call that is given up, and frees its connection. Drivers ignore
 * interrupts, and so may the handler. Thread-safe.
 */
final class Cancellation {
  private final Connection connection;

  @GuardedBy("this")
  private final List<Statement> statements = new ArrayList<>();

  @GuardedBy("this")
  private boolean isOver;

  Cancellation(Connection connection) {
    this.connection = connection;
  }

  synchronized void add(Statement statement) {
    statements.add(statement);
  }

  /**
   * @param abort reaches the statements that a framework has created
   */
  synchronized void cancel(JdbcWork abort) {
    if (!isOver) {
      statements.forEach(statement -> attempt(unused -> statement.cancel()));
      attempt(abort);
      attempt(Connection::close);
    }
  }

  private void attempt(JdbcWork step) {
    try {
      step.run(connection);
    } catch (Exception ignored) {
      // The statement is closed, or the driver lacks this step.
    }
  }

  /** Prevents a cancellation, because the connection goes back to its pool. */
  synchronized void prevent() {
    isOver = true;
    statements.clear();
  }
}
