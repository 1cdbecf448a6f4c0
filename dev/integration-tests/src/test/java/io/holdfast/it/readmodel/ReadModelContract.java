// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.NotHandledException.Reason;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.it.readmodel.Booking.Upgraded;
import io.holdfast.jdbc.JdbcHandler;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.jdbc.JdbcReadModelBuilder;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The behaviour of a read model on each database. */
abstract class ReadModelContract {
  static final String SETTINGS =
      "holdfast.subscription { poll-interval = 100 ms, heartbeat-interval = 1 s, max-attempts = 2, min-backoff = 10 ms, max-backoff = 50 ms }\n";

  private static final List<String> TABLES =
      List.of("holdfast_streams", "holdfast_batches", "holdfast_parked", "effects");
  private static final AtomicInteger NAMES = new AtomicInteger();

  private final String name = "bookings" + NAMES.incrementAndGet();
  private final Set<String> streams = new HashSet<>();
  private final AtomicInteger calls = new AtomicInteger();
  private HikariDataSource pool;
  private CutCommits commits;
  private EffectLog log;
  private TypedStreams<Booking> bookings;
  private JdbcReadModelBuilder builder;

  /** Runs after each effect. */
  private volatile JdbcHandler<StreamDomainEvent<Booking>> then = (connection, event) -> {};

  abstract ActorSystem<?> system();

  abstract EventStore store();

  /** Creates an empty schema, and returns its URL. */
  abstract String newSchema(String schema);

  /** Encrypts each booking with a negative seat, for a subject of that number. */
  static EventStoreBuilder configured(EventStoreBuilder store) {
    return store
        .serializer(serializer())
        .encryption(
            masterKey(),
            (type, payload) ->
                payload instanceof Booked booked && booked.seat() < 0
                    ? Optional.of("guest" + booked.seat())
                    : Optional.empty());
  }

  private static MasterKey masterKey() {
    try {
      Path file = Files.createTempFile("master-key", "");
      try {
        return MasterKey.ofFile(
            Files.writeString(file, Base64.getEncoder().encodeToString(new byte[32])));
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads an event of the type {@code Pair} as two. */
  private static EventSerializer serializer() {
    return JsonEventSerializer.builder()
        .register(Booking.class)
        .upcaster(
            "Pair", 1, pair -> Collections.nCopies(2, new JsonEvent("Booked", 1, pair.payload())))
        .build();
  }

  @BeforeEach
  void createTable() {
    pool = EffectLog.pool(newSchema(name));
    pool.setConnectionTimeout(Patience.LIMIT.toMillis());
    log = new EffectLog(pool).create();
    bookings = store().streams(name, Booking.class);
    commits = new CutCommits(pool);
    builder = JdbcReadModel.builder(commits, name).onFailure(FailurePolicy.parkStream());
  }

  @AfterEach
  void closePool() {
    pool.close();
  }

  private JdbcReadModel start() {
    return builder
        .build(
            bookings,
            (connection, event) -> {
              calls.incrementAndGet();
              EffectLog.add(connection, event);
              then.handle(connection, event);
            })
        .start(system());
  }

  private AppendBatchResult append(String id, Booking... events) {
    streams.add(bookings.streamId(id));
    return get(bookings.append(id, events));
  }

  private void appendToMany() {
    for (int i = 0; i < 8; i++) {
      append("n" + i * 7919, new Booked(1), new Booked(2));
    }
  }

  private static void catchUp(JdbcReadModel model) {
    get(model.subscription().awaitCaughtUp(Patience.LIMIT));
  }

  private void assertComplete(JdbcReadModel model) {
    catchUp(model);
    log.assertEqualTo(store(), streams);
  }

  private static InstanceStatus status(JdbcReadModel model) {
    return get(model.subscription().status()).instances().get(0);
  }

  private void refuseUpgrades() {
    log.execute("ALTER TABLE effects ADD CONSTRAINT refusal CHECK (type <> 'Upgraded')");
  }

  private void acceptUpgrades() {
    log.execute("ALTER TABLE effects DROP CONSTRAINT refusal");
  }

  private void backUp() {
    log.execute("CREATE TABLE old_offsets AS SELECT * FROM holdfast_offsets");
    TABLES.forEach(
        table -> log.execute("CREATE TABLE old_" + table + " AS SELECT * FROM " + table));
  }

  private void restore() {
    new TransactionTemplate(new DataSourceTransactionManager(pool))
        .executeWithoutResult(
            status -> {
              // In the order of the read model, so that there is no deadlock.
              log.execute("SELECT * FROM holdfast_offsets ORDER BY instance_nr FOR UPDATE");
              // In place: a transaction that waits for a deleted row would go on without a lock.
              log.execute(
                  "DELETE FROM holdfast_offsets WHERE instance_nr NOT IN (SELECT instance_nr FROM old_offsets)");
              log.execute(
                  "UPDATE holdfast_offsets o SET feed_offset = (SELECT b.feed_offset FROM old_offsets b WHERE b.instance_nr = o.instance_nr)");
              for (String table : TABLES) {
                log.execute("DELETE FROM " + table);
                log.execute("INSERT INTO " + table + " SELECT * FROM old_" + table);
              }
            });
  }

  @Test
  void appliesEachEventOnceWithOneRowForEachStream() {
    for (String id : List.of("a", "A", "a ", "nul\0'; --", "語".repeat(400))) {
      append(id, new Booked(1), new Upgraded(1));
      get(store().append(AppendEventInput.of(bookings.streamId(id), "Pair", Map.of("seat", 2))));
    }
    append("a", Collections.nCopies(100, new Booked(1)).toArray(Booking[]::new));
    builder.batchSize(1);
    JdbcReadModel model = start();
    assertComplete(model);

    log.execute("DELETE FROM holdfast_offsets"); // So the feed repeats all events.
    append("a", new Booked(3));
    assertComplete(model);
    assertThat(log.count("effects")).isEqualTo(121);
    assertThat(log.count("holdfast_batches")).isLessThanOrEqualTo(100);
    assertThat(log.count("holdfast_streams")).isEqualTo(5);
  }

  @Test
  void rebuildsAndRescalesWhileEventsArrive() {
    builder.instances(2).batchSize(3);
    JdbcReadModel model = start();
    for (int instances : List.of(4, 1)) {
      appendToMany();
      CompletionStage<Void> rebuilt = model.rebuild(EffectLog::clear);
      appendToMany();
      get(rebuilt);
      get(model.subscription().rescale(instances));
      assertComplete(model);
    }
    AppendBatchResult last = append("last", new Booked(1));
    catchUp(model);
    get(model.rebuild(EffectLog::clear));
    get(model.subscription().awaitHandled(last, Patience.LIMIT));
    log.assertEqualTo(store(), streams);
  }

  @Test
  void aRebuildWaitsForTheTransactionInFlight() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    JdbcReadModel model = start();
    append("a", new Booked(1));
    catchUp(model);
    then = (connection, event) -> get(released);
    append("a", new Booked(2));
    await().until(() -> calls.get() == 2);
    CompletionStage<Void> rebuilt = model.rebuild(EffectLog::clear);
    await().until(() -> pool.getHikariPoolMXBean().getActiveConnections() >= 2);
    released.complete(null);
    get(rebuilt);
    assertComplete(model);
    assertThat(calls).hasValue(4);
  }

  @Test
  void aRebuildWaitsForTheFirstTransactionOfAnInstance() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    then = (connection, event) -> get(released);
    append("a", new Booked(1));
    JdbcReadModel model = start();
    await().until(() -> calls.get() == 1);
    CompletionStage<Void> rebuilt = model.rebuild(EffectLog::clear);
    await().until(ReadModelContract::aRebuildIsInTheDatabase);
    released.complete(null);
    get(rebuilt);
    assertComplete(model);
    assertThat(calls).hasValue(2);
  }

  /** It inserts the offset's row, or waits for its lock if an empty batch has stored it already. */
  private static boolean aRebuildIsInTheDatabase() {
    return Thread.getAllStackTraces().values().stream()
        .map(stack -> Arrays.stream(stack).map(StackTraceElement::getMethodName).toList())
        .anyMatch(
            methods ->
                methods.contains("rebuild")
                    && (methods.contains("storeOffset") || methods.contains("lockOffsets")));
  }

  void assertATimeoutEnds(String endlessStatement) {
    then =
        (connection, event) -> {
          if (calls.get() == 1) {
            try (Statement statement = connection.createStatement()) {
              statement.execute(endlessStatement);
            }
          }
        };
    builder.handlerTimeout(Duration.ofSeconds(2));
    append("a", new Booked(1));
    start();
    // awaitCaughtUp would fail if its own read of the offset took longer than the timeout.
    await().until(() -> log.count("effects") > 0);
    log.assertEqualTo(store(), streams);
  }

  @Test
  void aFailedRebuildChangesNothing() {
    append("a", new Booked(1));
    JdbcReadModel model = start();
    catchUp(model);
    CompletionStage<Void> rebuilt =
        model.rebuild(
            connection -> {
              EffectLog.clear(connection);
              connection.commit();
            });
    assertThat(failure(rebuilt, RejectedException.class))
        .hasMessageContainingAll(name, "unchanged", "commit is not allowed");
    FeedOffset foreign = get(InMemoryEventStore.create().findOffset(FeedOffset.now()));
    assertThat(failure(model.rebuild(foreign, EffectLog::clear), RejectedException.class))
        .hasMessageContaining("offset");
    assertComplete(model);
    assertThat(calls).hasValue(1);
  }

  @Test
  void aFailureOfTheDatabaseParksNothing() {
    log.execute("ALTER TABLE effects RENAME TO away");
    append("a", new Booked(1));
    JdbcReadModel model = start();
    awaitRetries(model);
    then =
        (connection, event) -> {
          throw new IllegalStateException(new SQLException("deadlock", "40001"));
        };
    log.execute("ALTER TABLE away RENAME TO effects");
    awaitRetries(model);
    then =
        (connection, event) -> {
          connection.unwrap(Connection.class).close();
          pool.getHikariPoolMXBean().softEvictConnections();
          throw new IllegalStateException("a failure that hides its cause");
        };
    awaitRetries(model);
    then = (connection, event) -> {};
    assertComplete(model);
  }

  private void awaitRetries(JdbcReadModel model) {
    int before = calls.get();
    await().until(() -> calls.get() > before + 4 && status(model).state() == State.RETRYING);
    assertThat(get(model.subscription().parked())).isEmpty();
  }

  private JdbcReadModel startWithAParkedStream() {
    refuseUpgrades();
    append("a", new Booked(1), new Upgraded(1), new Booked(2));
    append("b", new Booked(1));
    JdbcReadModel model = start();
    catchUp(model);
    assertThat(get(model.subscription().parked()))
        .extracting(ParkedEvent::version)
        .containsExactly(2L, 3L);
    assertThat(log.count("effects")).isEqualTo(2);
    return model;
  }

  private JdbcReadModel backUpAParkedStream() {
    JdbcReadModel model = startWithAParkedStream();
    backUp();
    acceptUpgrades();
    return model;
  }

  private static void awaitNoneParked(JdbcReadModel model) {
    await().until(() -> get(model.subscription().parked()).isEmpty());
  }

  @Test
  void replaysAParkedStreamOnceAndAgainAfterARestore() {
    JdbcReadModel model = backUpAParkedStream();
    get(model.subscription().replayParked());
    assertComplete(model);

    restore();
    assertComplete(model);
    restore();
    append("a", new Booked(3));
    awaitNoneParked(model);
    assertComplete(model);
    assertThat(log.count("holdfast_parked")).isZero();
    assertThat(get(SubscriptionRegistry.get(system(), store()).store().parked(name, -1)))
        .as("marks in Cassandra")
        .isEmpty();
  }

  @Test
  void aDiscardedEventStaysOutAfterARestore() {
    JdbcReadModel model = backUpAParkedStream();
    get(model.subscription().discardParked(get(model.subscription().parked()).get(0)));
    awaitNoneParked(model);
    restore();
    catchUp(model);
    assertThat(log.count("effects")).isEqualTo(3);
    assertThat(log.count("effects WHERE type = 'Upgraded'")).isZero();
  }

  @Test
  void appliesParkedEventsAgainIfARestoreUndoesTheirRebuild() {
    JdbcReadModel model = backUpAParkedStream();
    get(model.rebuild(EffectLog::clear));
    assertComplete(model);
    restore();
    assertComplete(model);
  }

  @Test
  void aRebuildFreesAStreamWhoseParkedEventsItLeavesOut() {
    JdbcReadModel model = startWithAParkedStream();
    get(model.rebuild(FeedOffset.now(), EffectLog::clear));
    assertThat(get(model.subscription().parked())).isEmpty();
    append("a", new Booked(3));
    catchUp(model);
    assertThat(log.count("effects")).isEqualTo(1);
  }

  @Test
  void anEventThatARebuildParksAgainCanBeDiscarded() {
    JdbcReadModel model = startWithAParkedStream();
    get(model.rebuild(EffectLog::clear));
    catchUp(model);
    List<ParkedEvent> parked = get(model.subscription().parked());
    assertThat(parked).extracting(ParkedEvent::version).containsExactly(2L, 3L);
    get(model.subscription().discardParked(parked.get(0)));
    awaitNoneParked(model);
    assertThat(log.count("effects")).isEqualTo(3);
  }

  private void rebuildFromNowAndFail(JdbcReadModel model, boolean isCommitted) {
    failure(
        model.rebuild(
            FeedOffset.now(),
            connection -> {
              EffectLog.clear(connection);
              commits.cutNext(isCommitted);
            }),
        UnknownOutcomeException.class);
  }

  @Test
  void aRebuildNeedsNothingAfterItsCommit() {
    JdbcReadModel model = backUpAParkedStream();

    rebuildFromNowAndFail(model, true);

    assertThat(get(model.subscription().parked())).isEmpty();
    get(model.subscription().awaitHandled(append("a", new Booked(3)), Patience.LIMIT));
    restore();
    assertComplete(model);
  }

  @Test
  void eventsStayParkedIfARebuildIsNotCommitted() {
    JdbcReadModel model = startWithAParkedStream();

    rebuildFromNowAndFail(model, false);

    assertParkedAgain(model);
  }

  @Test
  void eventsThatStillFailAreParkedAgainIfARestoreUndoesTheirRebuild() {
    JdbcReadModel model = startWithAParkedStream();
    backUp();
    get(model.rebuild(FeedOffset.now(), EffectLog::clear));

    restore();

    assertParkedAgain(model);
  }

  private void assertParkedAgain(JdbcReadModel model) {
    append("a", new Booked(3));
    catchUp(model);
    assertThat(get(model.subscription().parked()))
        .extracting(ParkedEvent::version)
        .containsExactly(2L, 3L, 4L);
    acceptUpgrades();
    get(model.subscription().replayParked());
    assertComplete(model);
  }

  @Test
  void decryptsEventsQuotesNoneAndLeavesErasedOnesOut() {
    then =
        (connection, event) -> {
          if (event.payload().equals(new Booked(-2))) {
            throw new SQLException("secret", "23000");
          }
        };
    builder.onFailure(FailurePolicy.retryForever());
    append("a", new Booked(-1), new Booked(-2), new Booked(3));
    JdbcReadModel model = start();
    assertThat(
            await()
                .until(
                    () -> status(model).error().orElse(""),
                    error -> error.contains("SQLException")))
        .doesNotContain("secret");

    get(store().subjects().erase("guest-2"));
    catchUp(model);
    assertThat(log.count("effects")).isEqualTo(2);

    get(store().subjects().erase("guest-1"));
    get(model.rebuild(EffectLog::clear));
    catchUp(model);
    assertThat(log.count("effects")).isEqualTo(1);
  }

  @Test
  void aReplayDoesNotOvertakeARebuild() {
    JdbcReadModel model = startWithAParkedStream();
    acceptUpgrades();
    CompletableFuture<CompletionStage<ReplayedEvents>> replay = new CompletableFuture<>();
    get(
        model.rebuild(
            connection -> {
              EffectLog.clear(connection);
              replay.complete(model.subscription().replayParked());
              await().until(() -> log.count(blockedSessions()) > 0);
            }));
    get(get(replay));
    awaitNoneParked(model);
    assertComplete(model);
  }

  /** A table and a condition for the sessions that wait for a lock. */
  abstract String blockedSessions();

  @Test
  void statusAndWaitsFollowARestoredDatabase() {
    append("a", new Booked(1));
    JdbcReadModel model = start();
    DurableSubscription subscription = model.subscription();
    catchUp(model);
    backUp();
    AppendBatchResult lost = append("a", new Booked(2));
    get(subscription.awaitHandled(lost, Patience.LIMIT));
    restore();
    await().until(() -> log.count("effects") == 2); // Nobody asks, and no event comes.

    get(subscription.pause());
    await().until(() -> status(model).state() == State.PAUSED);
    restore();
    CompletionStage<Void> handled = subscription.awaitHandled(lost, Duration.ofMillis(300));
    CompletionStage<Void> caughtUp = subscription.awaitCaughtUp(Duration.ofMillis(300));
    assertThat(status(model).lag().events()).isEqualTo(1);
    assertThat(failure(handled, NotHandledException.class).reason()).isEqualTo(Reason.TIMED_OUT);
    assertThat(failure(caughtUp, NotHandledException.class).reason()).isEqualTo(Reason.TIMED_OUT);
    get(subscription.resume());
    assertComplete(model);
  }

  private JdbcReadModel backUpTwoInstancesAndAppend() {
    builder.instances(2);
    appendToMany();
    JdbcReadModel model = start();
    catchUp(model);
    backUp();
    appendToMany();
    return model;
  }

  @Test
  void continuesFromABackupWithAnotherNumberOfInstances() {
    JdbcReadModel model = backUpTwoInstancesAndAppend();
    get(model.subscription().rescale(4));
    catchUp(model);
    restore();
    assertComplete(model);
  }

  @Test
  void survivesARestoreAndRefusesARebuildInTheMiddleOfARescale() {
    JdbcReadModel model = backUpTwoInstancesAndAppend();
    catchUp(model);
    log.execute(
        "ALTER TABLE holdfast_offsets ADD CONSTRAINT halt CHECK (feed_offset NOT LIKE '4/%')");
    CompletionStage<Void> rescaled = model.subscription().rescale(4);
    await().until(() -> log.count("holdfast_offsets WHERE feed_offset LIKE '0/%'") == 2);
    assertThat(failure(model.rebuild(EffectLog::clear), RejectedException.class))
        .hasMessageContaining("number of instances");
    restore();
    log.execute("ALTER TABLE holdfast_offsets DROP CONSTRAINT halt");
    get(rescaled);
    assertComplete(model);
  }

  @Test
  void waitsForTablesThatItMayNotCreate() {
    builder.createTables(false);
    append("a", new Booked(1));
    JdbcReadModel model = start();
    assertThat(status(model).state()).isEqualTo(State.RETRYING);
    assertThat(
            failure(
                    model.subscription().awaitCaughtUp(Duration.ofMillis(300)),
                    NotHandledException.class)
                .reason())
        .isEqualTo(Reason.TIMED_OUT);
    assertThat(failure(model.rebuild(EffectLog::clear), UnavailableException.class))
        .hasMessageContaining("JdbcReadModel.schema()");
    log.execute(JdbcReadModel.schema());
    assertComplete(model);
  }

  @Test
  void refusesAPolicyWithoutOrder() {
    assertThatThrownBy(() -> builder.onFailure(FailurePolicy.parkEvent()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("parkStream()");
  }
}
