// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static io.holdfast.it.fixtures.Stages.get;

import io.holdfast.it.fixtures.TextActor;
import io.holdfast.query.HoldfastReadJournal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.springframework.jdbc.core.JdbcTemplate;

/** A persistent actor notes the shop's visits, and a Pekko projection copies them to SQL. */
final class Visits extends JdbcHandler<EventEnvelope<String>, Visits.Session> {
  private static final String OFFSETS = "\"pekko_projection_offset_store\"";

  record Session(Connection connection) implements JdbcSession {
    static Session open(DataSource database) {
      try {
        Connection connection = database.getConnection();
        connection.setAutoCommit(false);
        return new Session(connection);
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public <R> R withConnection(Function<Connection, R> work) throws Exception {
      return work.apply(connection);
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

  static void createTables(ActorSystem<?> system, DataSource database) {
    get(JdbcProjection.createTablesIfNotExists(() -> Session.open(database), system));
    new JdbcTemplate(database)
        .execute(
            """
            ALTER TABLE %1$s ALTER COLUMN "manifest" VARCHAR(100);
            ALTER TABLE %1$s ALTER COLUMN "current_offset" VARCHAR(10000);
            CREATE TABLE visits (sequence_nr BIGINT, page VARCHAR);
            """
                .formatted(OFFSETS));
  }

  /** Lets a stopped projection begin again. */
  static void clear(JdbcTemplate sql) {
    sql.execute("DELETE FROM visits; DELETE FROM " + OFFSETS);
  }

  static void startProjection(ActorSystem<?> system, DataSource database) {
    ShardedDaemonProcess.get(system)
        .init(
            ProjectionBehavior.Command.class,
            "visits",
            1,
            instance ->
                ProjectionBehavior.create(
                    JdbcProjection.exactlyOnce(
                        ProjectionId.of("visits", "all"),
                        EventSourcedProvider.<String>eventsBySlices(
                            system, HoldfastReadJournal.IDENTIFIER, "Visits", 0, 1023),
                        () -> Session.open(database),
                        Visits::new,
                        system)),
            ProjectionBehavior.stopMessage());
  }

  /** Recovers the actor on this node, lets it persist a visit, and stops it. */
  static CompletionStage<Long> note(ActorSystem<?> system, String page) {
    CompletableFuture<Long> stored = new CompletableFuture<>();
    var actor =
        system.systemActorOf(
            TextActor.create("Visits|shop", stored::completeExceptionally),
            "visits-" + UUID.randomUUID(),
            Props.empty());
    actor.tell(new TextActor.Append(List.of(page), stored));
    return stored.whenComplete(
        (done, failure) -> system.classicSystem().stop(Adapter.toClassic(actor)));
  }

  @Override
  public void process(Session session, EventEnvelope<String> visit) throws SQLException {
    Tables.run(
        session.connection(),
        "INSERT INTO visits VALUES (?, ?)",
        visit.sequenceNr(),
        visit.event());
  }
}
