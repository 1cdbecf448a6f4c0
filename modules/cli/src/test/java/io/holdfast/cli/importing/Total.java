// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.test.Patience;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;

/** A projection that adds up amounts in a database, exactly once. */
final class Total {
  private Total() {}

  record Session(Connection connection) implements JdbcSession {
    static Session open() {
      return open("total");
    }

    static Session open(String database) {
      try {
        Connection connection =
            DriverManager.getConnection("jdbc:h2:mem:" + database + ";DB_CLOSE_DELAY=-1");
        connection.setAutoCommit(false);
        return new Session(connection);
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    }

    void run(String sql) throws SQLException {
      try (Statement statement = connection.createStatement()) {
        statement.execute(sql);
      }
    }

    @Override
    public <R> R withConnection(Function<Connection, R> use) throws Exception {
      return use.apply(connection);
    }

    @Override
    public void commit() throws SQLException {
      connection.commit();
    }

    @Override
    public void rollback() throws SQLException {
      connection.rollback();
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  static void createTables(ActorSystem<?> system) throws Exception {
    createOffsetTable(system, "total");
    Session session = Session.open();
    session.run("CREATE TABLE amounts (amount INT)");
    session.close();
  }

  static void createOffsetTable(ActorSystem<?> system, String database) throws Exception {
    Patience.get(JdbcProjection.createTablesIfNotExists(() -> Session.open(database), system));
    Session session = Session.open(database);
    String widen = "ALTER TABLE \"pekko_projection_offset_store\" ALTER COLUMN ";
    session.run(widen + "\"manifest\" VARCHAR(100)");
    session.run(widen + "\"current_offset\" VARCHAR(10000)");
    session.close();
  }

  static void start(
      ActorSystem<?> system, String name, SourceProvider<Offset, EventEnvelope<Integer>> events) {
    JdbcHandler<EventEnvelope<Integer>, Session> handler =
        new JdbcHandler<>() {
          @Override
          public void process(Session session, EventEnvelope<Integer> event) throws SQLException {
            session.run("INSERT INTO amounts VALUES (" + event.event() + ")");
          }
        };
    Adapter.spawnAnonymous(
        system.classicSystem(),
        ProjectionBehavior.create(
            JdbcProjection.exactlyOnce(
                ProjectionId.of(name, "all"), events, Session::open, () -> handler, system)));
  }

  static long sum() throws SQLException {
    try (Connection connection = Session.open().connection();
        Statement statement = connection.createStatement();
        ResultSet sum = statement.executeQuery("SELECT SUM(amount) FROM amounts")) {
      sum.next();
      return sum.getLong(1);
    }
  }
}
