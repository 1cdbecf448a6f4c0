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
 *
 * <p>For example, the handler's {@code UPDATE} hangs, and the subscription gives the call up at its
 * {@code handlerTimeout}. The transaction still locks the offset, so no retry could succeed.
 * Therefore another thread calls {@link #cancel}. Each {@link Transaction} has one of these
 * objects, adds its statements to it, and calls {@link #prevent} when it has ended.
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
   * Tries all three ways to end the transaction, because drivers differ in which of them work.
   *
   * @param abort see {@link Dialect#abort}. It also reaches statements that a framework has created
   */
  synchronized void cancel(JdbcWork abort) {
    if (!isOver) {
      statements.forEach(statement -> attempt(_ -> statement.cancel()));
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
