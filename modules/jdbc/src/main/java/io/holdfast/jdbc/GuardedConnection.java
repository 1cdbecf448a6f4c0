// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Consumer;

/** A connection whose user cannot end the transaction, which would separate effects and offset. */
final class GuardedConnection {
  private GuardedConnection() {}

  /**
   * @param statements gets each statement that the connection creates
   */
  @SuppressWarnings("ReferenceEquality")
  static Connection of(Connection connection, Consumer<Statement> statements) {
    return (Connection)
        Proxy.newProxyInstance(
            GuardedConnection.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              String called = method.getName();
              // A rollback with an argument only goes back to a savepoint.
              boolean endsTransaction =
                  called.equals("commit")
                      || (called.equals("rollback") && arguments == null)
                      || (called.equals("setAutoCommit") && arguments[0].equals(true));
              if (endsTransaction) {
                throw new SQLException(
                    "%s is not allowed: the read model ends the transaction. Return to commit, or throw to roll back"
                        .formatted(called),
                    SqlFailures.ENDS_THE_TRANSACTION);
              }
              try {
                return switch (called) {
                  case "close" -> null;
                  case "equals" -> proxy == arguments[0];
                  default -> {
                    Object result = method.invoke(connection, arguments);
                    if (result instanceof Statement statement) {
                      statements.accept(statement);
                    }
                    yield result;
                  }
                };
              } catch (InvocationTargetException e) {
                throw requireNonNull(e.getCause());
              }
            });
  }
}
