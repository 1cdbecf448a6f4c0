// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Statistics;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ObjDoubleConsumer;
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
 * The time runs from the start of a subject until the table has all events.
 */
final class ReadModelRebuilds {
  record Paid(long cents) {}

  /** The sizes are the default groups of Pekko Projection, and the default batches of Holdfast. */
  enum Case {
    BATCH_1000("executeBatch, groups of 1,000", true, 1_000),
    UPDATE_1000("executeUpdate for each event, groups of 1,000", false, 1_000),
    BATCH_20("executeBatch, groups of 20", true, 20),
    UPDATE_20("executeUpdate for each event, groups of 20", false, 20),
    /** Compares eight instances of holdfast-jdbc with one. All events change the same few rows. */
    SHARED_ROWS("ten shared rows", false, 1_000);

    final String scenario;
    final boolean isBatched;
    final int group;

    Case(String scenario, boolean isBatched, int group) {
      this.scenario = scenario;
      this.isBatched = isBatched;
      this.group = group;
    }

    String row(String stream) {
      return this == SHARED_ROWS ? stream.substring(stream.length() - 1) : stream;
    }
  }

  private record Call(long beganNanos, long endedNanos) {}

  /** One fill of the table, and the calls of its handler in the order of their ends. */
  private record Run(long beganNanos, long endedNanos, int events, List<Call> calls) {
    void addTo(Results results, Case measured, String subject) {
      ObjDoubleConsumer<String> figures =
          (figure, value) -> results.add(measured.scenario, figure, subject, value);
      figures.accept("events/s", events * 1e9 / (endedNanos - beganNanos));
      if (measured != Case.SHARED_ROWS) {
        long first = calls.get(0).beganNanos;
        long inHandler = calls.stream().mapToLong(call -> call.endedNanos - call.beganNanos).sum();
        figures.accept("calls", calls.size());
        figures.accept("start, ms", (first - beganNanos) / 1e6);
        figures.accept("a call, ms", inHandler / 1e6 / calls.size());
        figures.accept("mean gap, ms", (endedNanos - first - inHandler) / 1e6 / calls.size());
        figures.accept("median gap, ms", Statistics.median(gapsMillis()));
      }
    }

    /** The time from each call to the next one, or to the end. It includes the commit. */
    private List<Double> gapsMillis() {
      List<Double> gaps = new ArrayList<>();
      for (int i = 1; i <= calls.size(); i++) {
        long next = i < calls.size() ? calls.get(i).beganNanos : endedNanos;
        gaps.add((next - calls.get(i - 1).endedNanos) / 1e6);
      }
      return gaps;
    }
  }

  static final String SETTINGS =
      """

      pekko.projection.jdbc {
        dialect = postgres-dialect
        blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 4
      }
      """;

  private static final String SQL =
      "INSERT INTO balances VALUES (?, ?) ON CONFLICT (account) DO UPDATE SET cents = balances.cents + excluded.cents";

  private final ActorSystem<?> system;
  private final DataSource pool;
  private final TypedStreams<Paid> accounts;
  private final int events;
  private final Semaphore written = new Semaphore(0);
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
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

  /**
   * @param isReversed whether the subject runs after the one that it is compared with
   */
  void measure(Case measured, boolean isReversed, Results results) throws Exception {
    boolean isShared = measured == Case.SHARED_ROWS;
    Callable<Run> own = () -> holdfast(measured, isShared ? 8 : 1);
    Callable<Run> other = () -> isShared ? holdfast(measured, 1) : projection(measured);
    Run first = (isReversed ? other : own).call();
    Run second = (isReversed ? own : other).call();
    (isReversed ? second : first)
        .addTo(results, measured, isShared ? "8 instances" : "holdfast-jdbc");
    (isReversed ? first : second).addTo(results, measured, isShared ? "1 instance" : "projection");
  }

  private Run holdfast(Case measured, int instances) throws Exception {
    long began = begin();
    JdbcReadModel model =
        JdbcReadModel.builder(pool, "run-" + runs)
            .instances(instances)
            .batchSize(measured.group)
            .buildInBatches(accounts, (connection, batch) -> write(connection, batch, measured))
            .start();
    Run run = awaitEnd(began);
    Blocking.await(model.subscription().pause());
    return run;
  }

  private Run projection(Case measured) throws Exception {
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
                measured);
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
                    .withGroup(measured.group, Duration.ofMillis(100))),
            "run-" + runs,
            Props.empty());
    Run run = awaitEnd(began);
    running.tell(ProjectionBehavior.stopMessage());
    return run;
  }

  private void write(Connection connection, List<StreamDomainEvent<Paid>> batch, Case measured)
      throws SQLException {
    long began = System.nanoTime();
    try (PreparedStatement statement = connection.prepareStatement(SQL)) {
      for (StreamDomainEvent<Paid> event : batch) {
        statement.setString(1, measured.row(event.streamId()));
        statement.setLong(2, event.payload().cents());
        if (measured.isBatched) {
          statement.addBatch();
        } else {
          statement.executeUpdate();
        }
      }
      statement.executeBatch();
    }
    calls.add(new Call(began, System.nanoTime()));
    written.release(batch.size());
  }

  private long begin() throws SQLException {
    runs++;
    execute("TRUNCATE balances, holdfast_streams, holdfast_batches");
    written.drainPermits();
    calls.clear();
    return System.nanoTime();
  }

  private Run awaitEnd(long began) throws Exception {
    if (!written.tryAcquire(events, 30, TimeUnit.MINUTES)) {
      throw new TimeoutException(
          "only %s of %s events were written".formatted(written.availablePermits(), events));
    }
    execute("BEGIN; LOCK balances; COMMIT"); // Waits for the last commit.
    long ended = System.nanoTime();
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement();
        ResultSet sum = statement.executeQuery("SELECT SUM(cents) FROM balances")) {
      if (!sum.next() || sum.getLong(1) != events) {
        throw new IllegalStateException(
            "the table has %s of %s events".formatted(sum.getLong(1), events));
      }
    }
    return new Run(began, ended, events, List.copyOf(calls));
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
