// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Shows the database that the node is alive while the application's code pauses in a transaction.
 * So only the transaction of a frozen or lost node is ended for being idle. Thread-safe.
 */
final class KeepAlive {
  private final Connection connection;
  private final String statement;
  private final Duration interval;

  @GuardedBy("this")
  private CompletableFuture<Void> timer = new CompletableFuture<>();

  @GuardedBy("this")
  private boolean isOver;

  KeepAlive(Connection connection, String statement, WaitLimits limits) {
    this.connection = connection;
    this.statement = statement;
    this.interval = limits.idle().dividedBy(3);
  }

  /** Schedules the next statement. */
  synchronized void start() {
    // The statement blocks while one of the application runs, so it needs a thread of its own.
    timer = Stages.after(interval, HandlerCalls.threads()).toCompletableFuture();
    timer.minimalCompletionStage().thenRun(this::send);
  }

  private synchronized void send() {
    try {
      if (!isOver && !connection.isClosed()) {
        start();
        Dialect.run(connection, statement);
      }
    } catch (SQLException ignored) {
      // If the transaction cannot go on, its own next statement fails, too.
    }
  }

  /** Waits for a statement in flight, because the connection goes back to its pool. */
  synchronized void stop() {
    isOver = true;
    timer.complete(null); // Releases the timer. This calls send, which now does nothing.
  }
}
