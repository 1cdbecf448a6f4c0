// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.compat.FormerPekkoCalls;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.jdbc.JdbcHandler;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.jdbc.JdbcReadModelBuilder;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.jspecify.annotations.Nullable;

/**
 * A node of {@link QuickTakeoverTest}, with a read model and process managers. As a process of its
 * own, it reads its configuration and then commands from its standard input.
 */
final class TakeoverNode implements AutoCloseable {
  static final String ANSWER = "> ";
  private static final Duration DELAY = Duration.ofSeconds(1);

  record Due(long millis) {}

  record Fired(long dueMillis) {}

  final ActorSystem<Void> system;
  final EventStore store;
  private final HikariDataSource pool = new HikariDataSource();

  /** If set, the next transaction of the read model stays open until this latch is released. */
  private final AtomicReference<@Nullable CountDownLatch> hold = new AtomicReference<>();

  TakeoverNode(Config config) {
    system = ActorSystem.create(Behaviors.empty(), "bookings", config);
    store = EventStore.of(system, Booking.class, WorkflowEvent.class, Due.class, Fired.class);
  }

  void join(String seed) {
    Cluster.get(system).manager().tell(Join.create(AddressFromURIString.parse(seed)));
    get(store.ready());
  }

  JdbcReadModel startReadModel(String url) {
    pool.setJdbcUrl(url);
    return start(JdbcReadModel.builder(pool, "seats").instances(4), this::handle);
  }

  /** A further read model, with one instance and no tables. */
  JdbcReadModel startArchive(String name) {
    return start(JdbcReadModel.builder(pool, name), (connection, event) -> {});
  }

  private JdbcReadModel start(
      JdbcReadModelBuilder builder, JdbcHandler<StreamDomainEvent<Booking>> handler) {
    JdbcReadModel model = builder.build(store.streams("Booking", Booking.class), handler).start();
    get(model.subscription().started());
    return model;
  }

  private static void holdUntil(CountDownLatch release) throws InterruptedException {
    System.out.println(ANSWER + "holding");
    release.await();
  }

  private void handle(Connection connection, StreamDomainEvent<?> event)
      throws SQLException, InterruptedException {
    EffectLog.add(connection, event);
    EffectLog.execute(
        connection,
        "INSERT INTO waits VALUES (%s, %s)"
            .formatted(event.timestamp(), System.currentTimeMillis() - event.timestamp()));
    CountDownLatch release = hold.getAndSet(null);
    if (release != null) {
      holdUntil(release);
    }
  }

  /** Each manager gives a deadline to each entity whose type is the manager's name. */
  Workflows startManagers(List<String> names) {
    Workflows.Builder builder = Workflows.builder(store);
    for (String name : names) {
      builder.run(
          ProcessManager.named(name, 0, Fired.class, (count, fired) -> count + 1)
              .on(
                  name,
                  Booked.class,
                  (step, booked) ->
                      step.schedule(DELAY, new Due(step.time().plus(DELAY).toEpochMilli())))
              .onDeadline(Due.class, (step, due) -> step.record(new Fired(due.millis()))));
    }
    Workflows workflows = builder.start();
    names.forEach(name -> get(workflows.subscription(name).started()));
    return workflows;
  }

  void link(String other, boolean isUp) {
    FormerPekkoCalls.throttle(system, AddressFromURIString.parse(other), isUp);
  }

  @Override
  public void close() {
    Stages.end(system);
    pool.close();
  }

  public static void main(String[] arguments) throws IOException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    TakeoverNode node = new TakeoverNode(ConfigFactory.parseString(input.readLine()));
    System.out.println(ANSWER + node.system.address());
    CountDownLatch release = new CountDownLatch(1);
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      List<String> words = List.of(line.split(" "));
      switch (words.get(0)) {
        case "join" -> node.join(words.get(1));
        case "start" -> {
          node.startReadModel(words.get(1));
          node.startManagers(words.subList(2, words.size()));
        }
        case "link" -> node.link(words.get(1), Boolean.parseBoolean(words.get(2)));
        case "hold" -> {
          release = new CountDownLatch(1);
          node.hold.set(release);
          continue; // The handler answers.
        }
        case "rebuild" -> {
          var _ =
              node.startArchive(words.get(1))
                  .rebuild(connection -> holdUntil(new CountDownLatch(1)));
          continue; // The callback answers.
        }
        case "release" -> release.countDown();
        default -> throw new IllegalArgumentException(line);
      }
      System.out.println(ANSWER + "done");
    }
    Runtime.getRuntime().halt(0);
  }
}
