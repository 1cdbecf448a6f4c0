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
import io.holdfast.eventstore.ExpectedVersion;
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
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.it.readmodel.Booking.Upgraded;
import io.holdfast.jdbc.JdbcHandler;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.jdbc.JdbcReadModelBuilder;
import io.holdfast.jdbc.JdbcWork;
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
import java.util.ArrayList;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The behaviour of a read model on each database. */
abstract class ReadModelContract {
  static final String SETTINGS =
      "holdfast.subscription { poll-interval = 100 ms, heartbeat-interval = 1 s, max-attempts = 2, min-backoff = 10 ms, max-backoff = 50 ms }\n";

  private static final List<String> TABLES =
      List.of(
          "holdfast_offsets", "holdfast_streams", "holdfast_batches", "holdfast_parked", "effects");
  private static final AtomicInteger NAMES = new AtomicInteger();

  final String name = "bookings" + NAMES.incrementAndGet();
  private final Set<String> streams = new HashSet<>();
  final AtomicInteger calls = new AtomicInteger();
  HikariDataSource pool;
  private CutCommits commits;
  private final List<JdbcReadModel> started = new ArrayList<>();
  EffectLog log;
  TypedStreams<Booking> bookings;
  JdbcReadModelBuilder builder;
  private volatile String refusedSubject = "";

  /** Runs after each effect. */
  volatile JdbcHandler<StreamDomainEvent<Booking>> then = (connection, event) -> {};

  abstract ActorSystem<?> system();

  abstract EventStore store();

  /** Creates an empty schema, and returns its URL. */
  abstract String newSchema(String schema);

  /** Waits until the database could tell the present tables from new ones. */
  void awaitOldTables() {}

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
    return JsonEventSerializer.lossless()
        .register(Booking.class)
        .upcaster(
            "Pair",
            1,
            Set.of("Booked"),
            pair -> Collections.nCopies(2, new JsonEvent("Booked", 1, pair.payload())))
        .build();
  }

  static JdbcReadModelBuilder named(DataSource database, String name) {
    return JdbcReadModel.builder(database, name).keepsNoPersonalData();
  }

  @BeforeEach
  void createTable() {
    pool = EffectLog.pool(newSchema(name));
    pool.setConnectionTimeout(Patience.LIMIT.toMillis());
    log = new EffectLog(pool).create();
    bookings = store().streams(name, Booking.class);
    commits = new CutCommits(pool);
    builder = named(commits, name).onFailure(FailurePolicy.parkStream());
  }

  @AfterEach
  void stopModels() {
    List<CompletionStage<Void>> ends =
        started.stream().map(model -> model.subscription().stop()).toList();
    pool.close();
    ends.forEach(end -> get(end));
  }

  JdbcReadModel start() {
    return start(
        builder.build(
            bookings,
            (connection, event) -> {
              calls.incrementAndGet();
              EffectLog.add(connection, event);
              then.handle(connection, event);
            }));
  }

  private JdbcReadModel start(JdbcReadModel model) {
    started.add(model.start());
    return model;
  }

  AppendBatchResult append(String id, Booking... events) {
    streams.add(bookings.streamId(id));
    return get(bookings.append(id, events));
  }

  private void appendToMany() {
    for (int i = 0; i < 8; i++) {
      append("n" + i * 7919, new Booked(1), new Booked(2));
    }
  }

  static void catchUp(JdbcReadModel model) {
    get(model.subscription().awaitCaughtUp(Patience.LIMIT));
  }

  void assertComplete(JdbcReadModel model) {
    catchUp(model);
    log.assertEqualTo(store(), streams);
  }

  static InstanceStatus status(JdbcReadModel model) {
    return get(model.subscription().status()).instances().get(0);
  }

  /** Waits until the first instance retries with an error that has all of some strings. */
  static String awaitError(JdbcReadModel model, String... parts) {
    InstanceStatus failing =
        await()
            .until(
                () -> status(model),
                status -> Stream.of(parts).allMatch(status.error().orElse("")::contains));
    assertThat(failing.state()).isEqualTo(State.RETRYING);
    return failing.error().orElseThrow();
  }

  private void refuseUpgrades() {
    log.execute("ALTER TABLE effects ADD CONSTRAINT refusal CHECK (type <> 'Upgraded')");
  }

  private void acceptUpgrades() {
    log.execute("ALTER TABLE effects DROP CONSTRAINT refusal");
  }

  private void backUp() {
    TABLES.forEach(
        table -> log.execute("CREATE TABLE old_" + table + " AS SELECT * FROM " + table));
  }

  private void restore() {
    new TransactionTemplate(new DataSourceTransactionManager(pool))
        .executeWithoutResult(status -> {
          // In the order of the read model, so that there is no deadlock.
          log.execute("SELECT * FROM holdfast_offsets ORDER BY instance_nr FOR UPDATE");
          for (String table : TABLES) {
            log.execute("DELETE FROM " + table);
            log.execute("INSERT INTO " + table + " SELECT * FROM old_" + table);
          }
        });
  }

  @Test
  @Tag("essential")
  void appliesEachEventOnceWithOneRowForEachStream() {
    for (String id : List.of("ab", "aB", "ab ", "nul\0'; --", "語".repeat(400))) {
      append(id, new Booked(1), new Upgraded(1));
      get(store().append(AppendEventInput.of(bookings.streamId(id), "Pair", Map.of("seat", 2))));
    }
    append("ab", Collections.nCopies(100, new Booked(1)).toArray(Booking[]::new));
    builder.batchSize(1);
    JdbcReadModel model = start();
    assertComplete(model);

    log.execute("UPDATE holdfast_offsets SET feed_offset = '1/'"); // The feed repeats all events.
    append("ab", new Booked(3));
    assertComplete(model);
    assertThat(log.count("effects")).isEqualTo(121);
    assertThat(log.count("holdfast_batches")).isLessThanOrEqualTo(100);
    assertThat(
            log.count(
                "holdfast_streams WHERE stream_key NOT LIKE '#%holdfast%' AND stream_key <> '#server'"))
        .isEqualTo(5);
  }

  @Test
  @Tag("essential")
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
  @Tag("slow")
  @Tag("sql")
  void aRebuildOfEmptiedTablesSeesTheTransactionThatItHasWaitedFor() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    then = (connection, event) -> get(released);
    append("a", new Booked(1));
    JdbcReadModel model = start();
    await().until(() -> calls.get() == 1);
    var rebuilt =
        SubscriptionOperations.of(system(), store())
            .rebuild(name, Optional.empty(), List.of("effects"));
    await().until(ReadModelContract::aRebuildIsInTheDatabase);
    released.complete(null);
    assertThat(failure(rebuilt, RejectedException.class)).hasMessageContaining("effects has rows");
    assertComplete(model);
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
        .anyMatch(methods ->
            methods.contains("rebuild")
                && (methods.contains("storeOffset") || methods.contains("lockOffsets")));
  }

  /** A framework creates its statements past the connection that the handler gets. */
  void assertATimeoutEnds(String endlessStatement, boolean isOfFramework) {
    then =
        (connection, event) -> {
          if (calls.get() == 1) {
            EffectLog.execute(
                isOfFramework ? connection.unwrap(Connection.class) : connection, endlessStatement);
          }
        };
    builder.handlerTimeout(Duration.ofSeconds(2));
    append("a", new Booked(1));
    assertComplete(start());
  }

  /** The statement takes 1.5 s, which stand for more than five minutes. */
  void assertASlowStatementSucceeds(String slowStatement) {
    builder = named(new HastyConnections(pool), name);
    then = (connection, event) -> EffectLog.execute(connection, slowStatement);
    append("a", new Booked(1));
    assertComplete(start());
  }

  @Test
  void aFailedRebuildChangesNothing() {
    append("a", new Booked(1));
    JdbcReadModel model = start();
    catchUp(model);
    CompletionStage<Void> rebuilt =
        model.rebuild(connection -> {
          EffectLog.clear(connection);
          connection.commit();
        });
    assertThat(failure(rebuilt, RejectedException.class))
        .hasMessageContainingAll(name, "unchanged", "commit is not allowed");
    FeedOffset foreign = get(InMemoryEventStore.of().findOffset(FeedOffset.now()));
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

  void awaitRetries(JdbcReadModel model) {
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
  @Tag("essential")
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

  /** The table {@code guests} has a row for each event of a subject. */
  private JdbcReadModel startWithGuests(JdbcHandler<StreamDomainEvent<Booking>> after) {
    log.execute("CREATE TABLE guests (id VARCHAR(99))");
    then =
        (connection, event) -> {
          EffectLog.execute(
              connection, "INSERT INTO guests VALUES ('%s')".formatted(event.subject()));
          after.handle(connection, event);
        };
    builder.onErased((connection, subject) -> {
      if (subject.equals(refusedSubject)) {
        throw new SQLException("secret", "22021");
      }
      EffectLog.execute(connection, "DELETE FROM guests WHERE id = '%s'".formatted(subject));
    });
    return start();
  }

  @Test
  @Tag("slow")
  void removesAnErasedSubjectAgainAfterARestoreAndFollowsErasuresAfterARescaleAndARebuild() {
    append("a", new Booked(-11), new Booked(-12), new Booked(-13), new Booked(-14));
    JdbcReadModel model = startWithGuests((connection, event) -> {});
    catchUp(model);
    backUp();
    get(store().subjects().erase("guest-11"));
    catchUp(model);
    assertThat(log.count("guests")).isEqualTo(3);

    log.execute("INSERT INTO guests VALUES ('guest-11')");
    restore();
    catchUp(model);
    assertThat(log.count("guests")).isEqualTo(3);

    get(store().subjects().erase("guest-12"));
    get(model.subscription().rescale(2));
    catchUp(model);
    assertThat(log.count("guests")).isEqualTo(2);

    get(model.rebuild(connection -> EffectLog.execute(connection, "DELETE FROM guests")));
    get(store().subjects().erase("guest-13"));
    catchUp(model);
    assertThat(log.count("guests")).isEqualTo(1);
    assertThat(log.count("guests WHERE id = 'guest-14'")).isEqualTo(1);
  }

  @Test
  @Tag("slow")
  void removesASubjectThatIsErasedDuringTheReplayOfItsEvent() {
    append("a", new Booked(-15));
    JdbcReadModel model =
        startWithGuests((connection, event) -> {
          if (calls.get() == 1) {
            throw new ParkEventException("not yet");
          }
          get(store().subjects().erase("guest-15"));
        });
    catchUp(model);
    await().until(() -> log.count("holdfast_parked") == 1);

    assertThat(get(model.subscription().replayParked()).handled()).isEqualTo(1);

    catchUp(model);
    assertThat(log.count("effects")).isEqualTo(1);
    assertThat(log.count("guests")).isZero();
  }

  @Test
  @Tag("slow")
  void aCallbackThatFailsForOneSubjectHoldsUpNoOtherAndStaysInTheStatus() {
    append("a", new Booked(-16), new Booked(-17));
    JdbcReadModel model = startWithGuests((connection, event) -> {});
    catchUp(model);
    refusedSubject = "guest-16";

    get(store().subjects().erase("guest-16"));
    get(store().subjects().erase("guest-17"));

    await().until(() -> log.count("guests WHERE id = 'guest-17'") == 0);
    get(model.subscription().awaitHandled(append("a", new Booked(1)), Patience.LIMIT));
    assertThat(awaitError(model, "onErased", "guest-16", "SQLState 22021"))
        .doesNotContain("secret");
    assertThat(log.count("guests WHERE id = 'guest-16'")).isEqualTo(1);
    refusedSubject = "";
    catchUp(model);
    assertThat(log.count("guests WHERE id = 'guest-16'")).isZero();
    await().until(() -> status(model).error().isEmpty());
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
        model.rebuild(connection -> {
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

  /** The backup has the row of a removed instance, which was ahead of the remaining one. */
  @Test
  @Tag("slow")
  void skipsNoEventIfARescaleFollowsTheRestoreOfABackupWithFewerInstances() {
    String behind = idInQuarter(1);
    then =
        (connection, event) -> {
          if (event.streamId().equals(bookings.streamId(behind))) {
            throw new SQLException("the server is starting", "08001");
          }
        };
    builder.instances(2);
    append(behind, new Booked(1));
    AppendBatchResult ahead = append(idInQuarter(3), new Booked(1));
    JdbcReadModel model = start();
    DurableSubscription subscription = model.subscription();
    get(subscription.awaitHandled(ahead, Patience.LIMIT));
    get(subscription.rescale(1));
    backUp();
    then = (connection, event) -> {};
    get(subscription.rescale(4));
    catchUp(model);

    get(subscription.pause());
    await()
        .until(() ->
            get(subscription.status()).instances().stream()
                .allMatch(instance -> instance.state() == State.PAUSED));
    restore();
    get(subscription.rescale(2));
    get(subscription.resume());
    assertComplete(model);
  }

  private String idInQuarter(int quarter) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "n" + i)
        .filter(id -> InstanceSlices.instanceOf(bookings.streamId(id), 4) == quarter)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void survivesARestoreAndRefusesARebuildInTheMiddleOfARescale() {
    JdbcReadModel model = backUpTwoInstancesAndAppend();
    catchUp(model);
    alterOffsets(model, "ADD CONSTRAINT halt CHECK (feed_offset NOT LIKE '4/%')");
    CompletionStage<Void> rescaled = model.subscription().rescale(4);
    await().until(() -> log.count("holdfast_offsets WHERE feed_offset LIKE '0/%'") == 2);
    assertThat(failure(model.rebuild(EffectLog::clear), RejectedException.class))
        .hasMessageContaining("number of instances");
    restore();
    alterOffsets(model, "DROP CONSTRAINT halt");
    get(rescaled);
    assertComplete(model);
  }

  /** MariaDB and MySQL create a table anew to alter it. */
  private void alterOffsets(JdbcReadModel model, String change) {
    log.execute("ALTER TABLE holdfast_offsets " + change);
    get(model.subscription().resume());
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

  /** Follows the manual's recipe. The schema has the application's table already. */
  void migrateWithFlyway(Path folder) throws IOException {
    Files.writeString(folder.resolve("V2__holdfast.sql"), JdbcReadModel.schema());
    Flyway.configure()
        .dataSource(pool)
        .locations("filesystem:" + folder)
        .baselineOnMigrate(true)
        .load()
        .migrate();
    builder.createTables(false);
  }

  @Test
  @Tag("slow")
  void runsOnTablesFromFlyway(@TempDir Path folder) throws IOException {
    migrateWithFlyway(folder);
    append("ab", new Booked(1));
    append("aB", new Booked(1));
    JdbcReadModel model = start();

    assertComplete(model);
    assertThat(status(model).error()).isEmpty();
  }

  @Test
  void createsNoTableThatWasDroppedUntilARebuild() {
    append("a", new Booked(1));
    JdbcReadModel model = start();
    catchUp(model);
    TABLES.subList(0, 4).forEach(table -> log.execute("DROP TABLE " + table));
    append("a", new Booked(2));

    awaitError(model, "no offset", "rebuild");
    assertThatThrownBy(() -> log.count("holdfast_offsets"))
        .isInstanceOf(BadSqlGrammarException.class);
    assertThat(calls).hasValue(1);

    failure(model.rebuild(Connection::commit), RejectedException.class);
    awaitError(model, "no offset", "rebuild");
    assertThat(calls).hasValue(1);
    get(model.rebuild(EffectLog::clear));
    assertComplete(model);
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(strings = {"", "-other"})
  void aStartCreatesNoTableThatHadParkedEvents(String suffix) {
    get(startWithAParkedStream().subscription().stop());
    log.execute("ALTER TABLE holdfast_parked RENAME TO away");

    JdbcReadModel starting =
        named(pool, name + suffix).build(bookings, (connection, event) -> {}).start();
    awaitError(starting, "has offsets of [" + name + "]", "rebuild");
    if (!suffix.isEmpty()) {
      assertThat(failure(starting.rebuild(connection -> {}), UnavailableException.class))
          .hasMessageContaining("has offsets of");
    }
    get(starting.subscription().stop());

    log.execute("ALTER TABLE away RENAME TO holdfast_parked");
    assertThat(log.count("holdfast_parked")).isEqualTo(2);
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(booleans = {false, true})
  void aRebuildCreatesATableThatNoOtherReadModelHasUsed(boolean failsFirst) {
    get(startWithAParkedStream().subscription().stop());
    acceptUpgrades();
    awaitOldTables();
    log.execute("DROP TABLE holdfast_parked");
    builder = named(pool, name);
    JdbcReadModel model = start();
    awaitError(model, "has offsets of", "rebuild");

    if (failsFirst) {
      failure(model.rebuild(Connection::commit), RejectedException.class);
      awaitError(model, "no offset", "rebuild");
    }
    get(model.rebuild(EffectLog::clear));
    assertComplete(model);
  }

  @Test
  @Tag("slow")
  void waitsUntilAMissingOffsetIsBack() {
    append("a", new Booked(1));
    JdbcReadModel model = start();
    catchUp(model);
    backUp();
    TABLES.subList(0, 4).forEach(table -> log.execute("DELETE FROM " + table));
    append("a", new Booked(2));

    awaitError(model, "no offset", "rebuild");
    assertThat(calls).hasValue(1);
    restore();
    assertComplete(model);
  }

  @Test
  @Tag("slow")
  void commitsNoOffsetAfterARollbackUnderTheHandler() {
    then =
        (connection, event) -> {
          if (calls.get() == 2) {
            EffectLog.execute(connection, "ROLLBACK");
          }
        };
    append("a", new Booked(1), new Booked(2), new Booked(3));
    assertComplete(start());
  }

  @Test
  @Tag("slow")
  void commitsNoRebuildAfterARollbackUnderIt() {
    append("a", new Booked(1));
    JdbcReadModel model = start();
    catchUp(model);
    failure(
        model.rebuild(connection -> {
          EffectLog.execute(connection, "ROLLBACK");
          EffectLog.clear(connection);
        }),
        UnavailableException.class);
    assertComplete(model);
  }

  /** The handler fails at the first event of the stream "bad". */
  void failAtOneEvent(JdbcWork failing) {
    then =
        (connection, event) -> {
          if (event.payload() instanceof Upgraded) {
            failing.run(connection);
          }
        };
    append("bad", new Upgraded(1));
    append("good", new Booked(1));
  }

  void assertParks(JdbcWork failing, String error) {
    failAtOneEvent(failing);
    JdbcReadModel model = start();
    catchUp(model);
    assertThat(get(model.subscription().parked()))
        .singleElement()
        .satisfies(parked -> {
          assertThat(parked.streamId()).isEqualTo(bookings.streamId("bad"));
          assertThat(parked.error()).contains(error);
        });
    assertThat(log.count("effects")).isEqualTo(1);
  }

  @Test
  @Tag("slow")
  void parksAnEventThatFailsWithoutAState() {
    assertParks(
        connection -> {
          throw new SQLException("no such customer");
        },
        "no such customer");
  }

  abstract String endlessQuery();

  private static void executeWithinASecond(Connection connection, String sql) {
    try (Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(1);
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException("too slow", e);
    }
  }

  @Test
  @Tag("slow")
  void parksAnEventWhoseStatementAlwaysTimesOut() {
    assertParks(connection -> executeWithinASecond(connection, endlessQuery()), "too slow");
  }

  /** The database reports the same failure as for a slow statement. */
  void assertALockParksNothing() throws SQLException {
    log.execute("CREATE TABLE totals AS SELECT 0 AS total");
    String add = "UPDATE totals SET total = total + 1";
    then = (connection, event) -> executeWithinASecond(connection, add);
    append("a", new Booked(1));
    JdbcReadModel model;
    try (Connection other = pool.getConnection()) {
      other.setAutoCommit(false);
      EffectLog.execute(other, add);
      model = start();
      awaitRetries(model);
      other.rollback();
    }
    assertComplete(model);
  }

  /** On MariaDB and H2, the statement commits the transaction. */
  @Test
  @Tag("slow")
  void parksAnEventThatFailsAfterAChangeOfTheSchema() {
    failAtOneEvent(connection -> {
      EffectLog.execute(connection, "CREATE TABLE IF NOT EXISTS archive (nr INT)");
      throw new SQLException("no such customer");
    });
    JdbcReadModel model = start();
    catchUp(model);
    assertThat(get(model.subscription().parked()))
        .singleElement()
        .satisfies(parked -> assertThat(parked.error()).contains("no such customer"));
  }

  @Test
  @Tag("slow")
  void parksAnEventWhoseStatementIsMalformed() {
    assertParks(connection -> EffectLog.execute(connection, "SELECT FROM WHERE"), "WHERE");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT FROM WHERE", "SELECT * FROM missing"})
  @Tag("slow")
  void parksOnDemandWhateverTheCause(String sql) {
    assertParks(
        connection -> {
          try {
            EffectLog.execute(connection, sql);
          } catch (SQLException e) {
            throw new ParkEventException("hopeless", e);
          }
        },
        "hopeless");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"SELECT FROM WHERE", "SELECT * FROM missing", "SELECT added FROM effects"})
  @Tag("slow")
  void namesTheEventThatItRetriesUntilItsStreamIsDeleted(String sql) {
    builder.onFailure(
        sql.contains("WHERE") ? FailurePolicy.retryForever() : FailurePolicy.parkStream());
    failAtOneEvent(connection -> EffectLog.execute(connection, sql));
    JdbcReadModel model = start();
    awaitRetries(model);
    awaitError(model, "event 1 of stream '%s'".formatted(bookings.streamId("bad")));

    get(store().deleteStream(bookings.streamId("bad"), ExpectedVersion.any()));
    catchUp(model);
    assertThat(log.count("effects")).isEqualTo(1);
    assertThat(get(model.subscription().parked())).isEmpty();
  }

  @Test
  @Tag("slow")
  void namesALockAndLeavesThePoolUsable() throws SQLException {
    builder.handlerTimeout(Duration.ofSeconds(2));
    append("a", new Booked(1));
    JdbcReadModel model = start();
    catchUp(model);
    try (Connection other = pool.getConnection()) {
      other.setAutoCommit(false);
      EffectLog.execute(other, "SELECT * FROM holdfast_offsets FOR UPDATE");
      append("a", new Booked(2));

      awaitError(model, "lock", "holdfast_offsets");
      await().until(() -> status(model).attempts() >= 3);
      assertThat(log.count(blockedSessions())).isLessThanOrEqualTo(1);
      other.rollback();
    }
    assertComplete(model);
  }

  @Test
  @Tag("slow")
  void freesTheConnectionOfAHandlerThatIgnoresItsTimeout() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    then =
        (connection, event) -> {
          if (calls.get() <= 3) {
            released.join();
          }
        };
    pool.setMaximumPoolSize(2);
    builder.handlerTimeout(Duration.ofSeconds(1));
    append("a", new Booked(1));
    try {
      assertComplete(start());
    } finally {
      released.complete(null);
    }
  }

  @Test
  @Tag("slow")
  void instancesThatShareRowsTakeTurns() {
    int rows = 5;
    log.execute("CREATE TABLE totals (nr INT PRIMARY KEY, total INT NOT NULL)");
    IntStream.range(0, rows)
        .forEach(nr -> log.execute("INSERT INTO totals VALUES (" + nr + ", 0)"));
    AtomicInteger conflicts = new AtomicInteger();
    then =
        (connection, event) -> {
          try {
            int row = Math.floorMod(event.streamId().hashCode() + event.version(), rows);
            EffectLog.execute(connection, "UPDATE totals SET total = total + 1 WHERE nr = " + row);
          } catch (SQLException e) {
            conflicts.incrementAndGet();
            throw e;
          }
        };
    for (int i = 0; i < 40; i++) {
      append("n" + i * 7919, Collections.nCopies(20, new Booked(1)).toArray(Booking[]::new));
    }
    builder.instances(8).batchSize(10);
    assertComplete(start());
    assertThat(log.count("totals WHERE total = 160")).isEqualTo(rows);
    // Each instance may fail beside the others, and in its first turn while they still run.
    assertThat(conflicts).hasValueLessThanOrEqualTo(16);
  }

  @Test
  @Tag("slow")
  void aViolatedForeignKeyPointsToTheManual() {
    log.execute("CREATE TABLE customers (id INT PRIMARY KEY)");
    log.execute("CREATE TABLE orders (id INT, FOREIGN KEY (id) REFERENCES customers (id))");
    builder.onFailure(FailurePolicy.retryForever());
    failAtOneEvent(connection -> EffectLog.execute(connection, "INSERT INTO orders VALUES (1)"));
    awaitError(start(), "|bad'", "no common order", "docs/guide/read-models.md, \"Foreign keys\"");
  }

  @Test
  @Tag("slow")
  void aDuplicateKeyPointsToTheManual() {
    log.execute("CREATE TABLE seats (nr INT UNIQUE); INSERT INTO seats VALUES (1)");
    assertParks(
        connection -> EffectLog.execute(connection, "INSERT INTO seats VALUES (1)"),
        "docs/guide/read-models.md, \"Unique values\"");
  }

  @Test
  @Tag("slow")
  void namesAMissingTableAndAdvisesNoRebuildWhileItHasOffsets() {
    append("a", new Booked(1));
    JdbcReadModel model = start();
    catchUp(model);
    log.execute("ALTER TABLE holdfast_parked RENAME TO away");
    append("a", new Booked(2));

    assertThat(awaitError(model, "offset cannot be read"))
        .containsIgnoringCase("holdfast_parked")
        .doesNotContain("rebuild");
    await().until(() -> status(model).attempts() > 1); // No batch is in flight any more.
    log.execute("ALTER TABLE away RENAME TO holdfast_parked");
    get(model.subscription().resume());
    assertComplete(model);
  }

  /** A handler for several tenants does that. The pool does not undo it. */
  @Test
  @Tag("slow")
  void findsItsTablesAfterTheHandlerHasLeftTheSchema() throws SQLException {
    String home;
    try (Connection connection = pool.getConnection()) {
      home = hasSchemas(connection) ? connection.getSchema() : connection.getCatalog();
    }
    try (HikariDataSource own = secondPool()) {
      JdbcReadModel model =
          start(
              named(own, name)
                  .build(
                      bookings,
                      (connection, event) -> {
                        enter(connection, home);
                        EffectLog.add(connection, event);
                        enter(connection, "INFORMATION_SCHEMA");
                      }));
      for (int seat = 1; seat <= 2; seat++) {
        append("a", new Booked(seat));
        assertComplete(model);
        get(
            model.rebuild(
                connection -> EffectLog.execute(connection, "DELETE FROM " + home + ".effects")));
        assertComplete(model);
      }
    }
  }

  private static boolean hasSchemas(Connection connection) throws SQLException {
    return connection.getMetaData().supportsSchemasInTableDefinitions();
  }

  private static void enter(Connection connection, String schema) throws SQLException {
    if (hasSchemas(connection)) {
      connection.setSchema(schema);
    } else {
      connection.setCatalog(schema);
    }
  }

  HikariDataSource secondPool() {
    HikariDataSource second = EffectLog.pool(pool.getJdbcUrl());
    second.setConnectionTimeout(Patience.LIMIT.toMillis());
    return second;
  }

  /** After the first event, the five transactions for each event overlap. */
  @Test
  @Tag("slow")
  void serializableReadModelsDoNotConflictOnHoldfastsTables() {
    int rounds = 4;
    List<CountDownLatch> overlaps =
        IntStream.rangeClosed(0, rounds).mapToObj(round -> new CountDownLatch(5)).toList();
    Set<Integer> levels = ConcurrentHashMap.newKeySet();
    List<JdbcReadModel> models = new ArrayList<>();
    append("a", new Booked(0));
    try (HikariDataSource strict = secondPool()) {
      strict.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
      for (int nr = 0; nr < 5; nr++) {
        String table = name + "_" + nr;
        log.execute("CREATE TABLE " + table + " (seat INT)");
        JdbcHandler<StreamDomainEvent<Booking>> handler =
            (connection, event) -> {
              int round = ((Booked) event.payload()).seat();
              EffectLog.execute(connection, "INSERT INTO %s VALUES (%s)".formatted(table, round));
              levels.add(connection.getTransactionIsolation());
              if (round > 0) {
                calls.incrementAndGet();
                overlaps.get(round).countDown();
                await().until(() -> overlaps.get(round).getCount() == 0);
              }
            };
        models.add(start(named(strict, table).build(bookings, handler)));
        catchUp(models.get(nr));
      }
      for (int round = 1; round <= rounds; round++) {
        AppendBatchResult last = append("a", new Booked(round));
        models.forEach(model -> get(model.subscription().awaitHandled(last, Patience.LIMIT)));
      }
    }
    assertThat(calls).hasValue(5 * rounds);
    assertThat(levels).containsExactly(Connection.TRANSACTION_SERIALIZABLE);
    assertThat(log.count(name + "_4")).isEqualTo(rounds + 1);
  }

  /** Such transactions have their own way to tell whether the remembered versions still hold. */
  @Test
  @Tag("slow")
  void aSerializableReadModelAppliesEachEventOnceThroughReplaysAndRestores() {
    try (HikariDataSource strict = secondPool()) {
      strict.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
      builder = named(strict, name).onFailure(FailurePolicy.parkStream());
      builder.batchSize(1);
      JdbcReadModel model = backUpAParkedStream();
      get(model.subscription().replayParked());
      append("b", Collections.nCopies(110, new Booked(1)).toArray(Booking[]::new));
      assertComplete(model);
      assertThat(log.count("holdfast_batches")).isLessThanOrEqualTo(100);

      restore();
      append("a", new Booked(3));
      awaitNoneParked(model);
      assertComplete(model);
      log.execute("UPDATE holdfast_offsets SET feed_offset = '1/'"); // The feed repeats all events.
      assertComplete(model);
    }
  }

  /** Shows that the read model changes nothing before the statements in its status have run. */
  void assertRefusesUntilMended(String... statements) {
    append("ab", new Booked(1));
    append("aB", new Booked(1));
    builder.batchSize(1);
    JdbcReadModel model = start();
    String error = awaitError(model, statements);
    assertThat(calls).hasValue(0);

    log.execute(error.substring(error.indexOf("ALTER TABLE"), error.lastIndexOf(';')));
    assertComplete(model);
  }

  @Test
  void refusesAPolicyWithoutOrder() {
    assertThatThrownBy(() -> builder.onFailure(FailurePolicy.parkEvent()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("parkStream()");
  }
}
