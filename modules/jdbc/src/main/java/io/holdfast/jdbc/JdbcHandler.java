// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;

/**
 * Changes the tables of a {@link JdbcReadModel}. It may block. Several instances call it
 * concurrently, for different streams.
 *
 * @param <T> an event, a list of events, or the id of an erased subject
 */
@FunctionalInterface
public interface JdbcHandler<T> {
  /**
   * Stores the effects. After a rollback it is called again, so it should change nothing but the
   * database.
   *
   * @param connection is in the transaction that also stores the offset. It refuses {@code commit}
   *     and {@code rollback()}, and ignores {@code close}
   * @throws Exception rolls the transaction back
   */
  void handle(Connection connection, T event) throws Exception;
}
