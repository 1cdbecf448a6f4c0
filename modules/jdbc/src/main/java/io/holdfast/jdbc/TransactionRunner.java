// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import javax.sql.DataSource;

/**
 * Lets a framework begin and end those transactions of a {@link JdbcReadModel} in which the
 * application's code runs. The Spring Boot starter has one that uses the application's transaction
 * manager. Several threads call it concurrently.
 */
@FunctionalInterface
public interface TransactionRunner {
  /** The read model's part in one transaction. Call the methods once, in this order. */
  interface Participant {
    /**
     * Runs the read model's statements and the application's code.
     *
     * @param connection is in a new transaction that has run no statement yet
     */
    void work(Connection connection) throws Exception;

    /** Stores the offset. Call it after all other code that runs before the commit. */
    void beforeCommit() throws Exception;

    /** Call it after the commit or the rollback, before the connection goes back to its pool. */
    void afterCompletion();
  }

  /**
   * Runs one transaction on this thread, and returns when it is committed.
   *
   * <p>Here and in {@link #call}, report a failed optimistic lock as a {@code SQLException} with
   * the state {@code 40V01}. The read model then retries immediately, and counts the failure
   * against the event only if it recurs.
   *
   * @throws Exception if the commit fails; or if the participant fails, after a rollback
   */
  void run(DataSource dataSource, Participant participant) throws Exception;

  /**
   * Runs a piece of the application's code, within {@link Participant#work}.
   *
   * @param connection the transaction's connection, which refuses to end it. The application's code
   *     should not get any other connection from the framework
   */
  default void call(DataSource dataSource, Connection connection, JdbcWork code) throws Exception {
    code.run(connection);
  }
}
