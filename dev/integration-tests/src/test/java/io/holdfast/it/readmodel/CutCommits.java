// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A data source that loses a commit, or its answer. */
final class CutCommits extends DelegatingDataSource {
  private final Map<Thread, Boolean> cuts = new ConcurrentHashMap<>();

  CutCommits(DataSource database) {
    super(database);
  }

  /** Lets the next commit of this thread fail. */
  void cutNext(boolean isCommitted) {
    cuts.put(Thread.currentThread(), isCommitted);
  }

  @Override
  public Connection getConnection() throws SQLException {
    Connection real = super.getConnection();
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              Boolean isCommitted =
                  method.getName().equals("commit") ? cuts.remove(Thread.currentThread()) : null;
              if (isCommitted != null) {
                if (isCommitted) {
                  real.commit();
                }
                throw new SQLException("the connection is lost", "08006");
              }
              try {
                return method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getTargetException();
              }
            });
  }
}
