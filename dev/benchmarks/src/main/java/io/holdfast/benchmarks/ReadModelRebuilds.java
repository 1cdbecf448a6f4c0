// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.report.Results;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.projection.TypedSourceProvider;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.jdbc.JdbcReadModel;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;

/**
 * Fills one table from the same feed with the same SQL, by holdfast-jdbc and by Pekko Projection.
 * Each has one instance. The time runs from the start of a subject until the table has all events.
 */
final class ReadModelRebuilds {
  record Paid(long cents) {}

  static final String SETTINGS =
      """

      pekko.projection.jdbc {
        dialect = postgres-dialect
        blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 4
      }
      """;

  private static final String SQL =
      "INSERT INTO balances VALUES (?, ?) ON CONFLICT (account) DO UPDATE SET cents = balances.cents + excluded.cents";
  private static final String RATE = "events/s";

  /** The default groups of Pekko Projection, and the default batches of holdfast-jdbc. */
  private static final List<Integer> GROUPS = List.of(20, 1_000);

  private final ActorSystem<?> system;
  private final DataSource pool;
  private final TypedStreams<Paid> accounts;
  private final int events;
  private final Semaphore written = new Semaphore(0);
  private int runs;

  ReadModelRebuilds(ActorSystem<?> system, DataSource pool, TypedStreams<Paid> accounts, int events)
      throws SQLException {
    this.system = system;
    this.pool = pool;
    this.accounts = accounts;
    this.events = events;
    execute(
        JdbcReadModel.schema()
            + "CREATE TABLE balances (account TEXT PRIMARY KEY, cents BIGINT NOT NULL)");
    Blocking.await(JdbcProjection.createTablesIfNotExists(this::session, system));
    execute(
        "ALTER TABLE pekko_projection_offset_store ALTER manifest TYPE TEXT, ALTER current_offset TYPE TEXT");
  }

  void measure(Results results) throws Exception {
    for (boolean isBatched : List.of(false, true)) {
      String scenario = isBatched ? "executeBatch" : "executeUpdate for each event";
      results.add(scenario, RATE, "holdfast-jdbc", holdfast(isBatched));
      for (int group : GROUPS) {
        results.add(scenario, RATE, "projection-" + group, projection(isBatched, group));
      }
    }
  }

  private double holdfast(boolean isBatched) throws Exception {
    long began = begin();
    JdbcReadModel model =
        JdbcReadModel.builder(pool, "run-" + runs)
            .buildInBatches(accounts, (connection, batch) -> write(connection, batch, isBatched))
            .start(system);
    double rate = awaitRate(began);
    Blocking.await(model.subscription().pause());
    return rate;
  }

  private double projection(boolean isBatched, int group) throws Exception {
    long began = begin();
    JdbcHandler<List<EventEnvelope<StreamDomainEvent<Paid>>>, Session> handler =
        new JdbcHandler<>() {
          @Override
          public void process(
              Session session, List<EventEnvelope<StreamDomainEvent<Paid>>> envelopes)
              throws SQLException {
            write(
                session.connection(),
                envelopes.stream().map(EventEnvelope::event).toList(),
                isBatched);
          }
        };
    ActorRef<ProjectionBehavior.Command> running =
        system.systemActorOf(
            ProjectionBehavior.create(
                JdbcProjection.groupedWithin(
                        ProjectionId.of("run-" + runs, "0"),
                        TypedSourceProvider.of(
                            accounts, FeedFilter.sliceRanges(1).get(0), FeedOffset.beginning()),
                        this::session,
                        () -> handler,
                        system)
                    .withGroup(group, Duration.ofMillis(100))),
            "run-" + runs,
            Props.empty());
    double rate = awaitRate(began);
    running.tell(ProjectionBehavior.stopMessage());
    return rate;
  }

  private void write(Connection connection, List<StreamDomainEvent<Paid>> batch, boolean isBatched)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(SQL)) {
      for (StreamDomainEvent<Paid> event : batch) {
        statement.setString(1, event.streamId());
        statement.setLong(2, event.payload().cents());
        if (isBatched) {
          statement.addBatch();
        } else {
          statement.executeUpdate();
        }
      }
      statement.executeBatch();
    }
    written.release(batch.size());
  }

  private long begin() throws SQLException {
    runs++;
    execute("TRUNCATE balances, holdfast_streams, holdfast_batches");
    written.drainPermits();
    return System.nanoTime();
  }

  private double awaitRate(long began) throws Exception {
    if (!written.tryAcquire(events, 30, TimeUnit.MINUTES)) {
      throw new TimeoutException(
          "only %s of %s events were written".formatted(written.availablePermits(), events));
    }
    execute("BEGIN; LOCK balances; COMMIT"); // Waits for the last commit.
    double rate = events * 1e9 / (System.nanoTime() - began);
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement();
        ResultSet sum = statement.executeQuery("SELECT SUM(cents) FROM balances")) {
      if (!sum.next() || sum.getLong(1) != events) {
        throw new IllegalStateException(
            "the table has %s of %s events".formatted(sum.getLong(1), events));
      }
    }
    return rate;
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private Session session() {
    try {
      Connection connection = pool.getConnection();
      connection.setAutoCommit(false);
      return new Session(connection);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private record Session(Connection connection) implements JdbcSession {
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
}
