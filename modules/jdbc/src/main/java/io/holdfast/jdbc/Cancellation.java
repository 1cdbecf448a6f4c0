// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Ends the transaction of a call that is given up. Drivers ignore interrupts, and the transaction's
 * lock would hold every later attempt. Thread-safe.
 */
final class Cancellation implements AutoCloseable {
  private final Connection connection;
  private final List<Statement> statements = new ArrayList<>();
  private boolean isClosed;

  Cancellation(Connection connection) {
    this.connection = connection;
  }

  synchronized void add(Statement statement) {
    statements.add(statement);
  }

  /** A server may not notice a closed connection while it runs a statement, so both are needed. */
  synchronized void cancel() {
    if (!isClosed) {
      statements.forEach(statement -> attempt(unused -> statement.cancel()));
      attempt(open -> open.abort(Runnable::run));
    }
  }

  private void attempt(JdbcWork step) {
    try {
      step.run(connection);
    } catch (Exception ignored) {
      // The statement is closed, or the driver lacks this step.
    }
  }

  /** Prevents a cancellation, because the connection may go back to its pool. */
  @Override
  public synchronized void close() {
    isClosed = true;
  }
}
