// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.jdbc.TransactionRunner;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The calls that take no actor system, with default settings. */
class DefaultStartTest {
  record Counted(int value) {}

  /** Fails at the first event until it is fixed. A policy that parks does so at once. */
  static final class Handler implements TransactionalFeedHandler {
    final List<Long> versions = new CopyOnWriteArrayList<>();
    final List<FeedBatch> batches = new CopyOnWriteArrayList<>();
    final AtomicInteger failures = new AtomicInteger();
    volatile boolean isFixed;
    private volatile Optional<String> offset = Optional.empty();

    CompletionStage<?> one(StreamDomainEvent<?> event) {
      if (event.version() == 1 && !isFixed) {
        failures.incrementAndGet();
        throw new ParkEventException("not yet");
      }
      return completedFuture(versions.add(event.version()));
    }

    CompletionStage<?> all(List<FeedEvent> events) {
      return completedFuture(events.stream().map(event -> one(event.event())).toList());
    }

    @Override
    public CompletionStage<Optional<String>> offset(int instance) {
      return completedFuture(offset);
    }

    @Override
    public CompletionStage<?> handle(FeedBatch batch) {
      batches.add(batch);
      return all(batch.events())
          .thenRun(() -> batch.offset().ifPresent(change -> offset = Optional.of(change.after())));
    }
  }

  private final EventStore store = InMemoryEventStore.of(Counted.class);
  private final TypedStreams<Counted> counters = store.streams("Counter", Counted.class);
  private final Handler handler = new Handler();

  @BeforeEach
  void appendTwoEvents() {
    get(counters.append("1", new Counted(1)));
    get(counters.append("1", new Counted(2)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"single", "typed", "batches", "transactions"})
  void noEventOvertakesAFailingOne(String form) {
    DurableSubscriptionBuilder builder = DurableSubscription.named(form);
    DurableSubscription subscription =
        switch (form) {
          case "single" -> builder.start(store, event -> handler.one(event.event()));
          case "typed" -> builder.start(counters, handler::one);
          case "batches" -> builder.startInBatches(store, 1, handler::all);
          default -> builder.startInTransactions(store, 1, handler);
        };
    await().until(() -> handler.failures.get() > 1 || !handler.versions.isEmpty());
    handler.isFixed = true;

    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(handler.versions).containsExactly(1L, 2L);
    get(subscription.stop());
  }

  @Test
  void aChosenPolicyApplies() {
    DurableSubscription subscription =
        DurableSubscription.named("parks")
            .onFailure(FailurePolicy.parkStream())
            .start(counters, handler::one);
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(get(subscription.parked())).hasSize(2);
    get(subscription.stop());
  }

  @Test
  void aReplayCommitsAnOffsetWithItsEvents() {
    DurableSubscription subscription =
        DurableSubscription.named("replays")
            .onFailure(FailurePolicy.parkStream())
            .startInTransactions(store, 1, handler);
    get(subscription.awaitCaughtUp(Patience.LIMIT));

    handler.isFixed = true;
    get(subscription.replayParked());

    await().untilAsserted(() -> assertThat(handler.versions).containsExactly(1L, 2L));
    assertThat(handler.batches).allSatisfy(batch -> assertThat(batch.offset()).isPresent());
    get(subscription.stop());
  }

  private DurableSubscription caughtUp(EventStore source, String name) {
    handler.isFixed = true;
    DurableSubscription subscription =
        DurableSubscription.named(name).start(source, event -> handler.one(event.event()));
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    return subscription;
  }

  @Test
  void renamesAndDeletesASubscription() {
    get(caughtUp(store, "first").stop());
    get(DurableSubscription.rename(store, "first", "second"));
    DurableSubscription renamed = caughtUp(store, "second");
    assertThat(handler.versions).containsExactly(1L, 2L);

    get(DurableSubscription.delete(store, "second"));
    get(renamed.stopped());
    get(caughtUp(store, "second").stop());
    assertThat(handler.versions).containsExactly(1L, 2L, 1L, 2L);
  }

  @Test
  void startsRenamesAndDeletesAReadModel() {
    DataSource database = new DriverManagerDataSource("jdbc:h2:mem:defaults;DB_CLOSE_DELAY=-1");
    Function<String, JdbcReadModel> model =
        name ->
            JdbcReadModel.of(
                database,
                name,
                counters,
                (connection, event) -> handler.versions.add(event.version()));
    AtomicInteger transactions = new AtomicInteger();
    TransactionRunner runner =
        (source, participant) -> {
          transactions.incrementAndGet();
          try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            participant.work(connection);
            participant.beforeCommit();
            connection.commit();
            participant.afterCompletion();
          }
        };

    get(model.apply("first").start().subscription().awaitCaughtUp(Patience.LIMIT));
    get(JdbcReadModel.rename(store, database, "first", "second"));
    get(counters.append("1", new Counted(3)));
    DurableSubscription renamed = model.apply("second").startWith(runner).subscription();
    get(renamed.awaitCaughtUp(Patience.LIMIT));
    assertThat(handler.versions).containsExactly(1L, 2L, 3L);
    assertThat(transactions).hasPositiveValue();

    get(JdbcReadModel.delete(store, database, "second"));
    get(renamed.stopped());
  }

  @Test
  void findsTheStoreBehindAWrapper() {
    get(caughtUp(Wrapper.FORWARDING.around(store), "wrapped").stop());
    assertThat(handler.versions).containsExactly(1L, 2L);
  }

  @Test
  void aStoreInMemoryUsesItsSubscriptionSettingsButNotThoseOfPekko() {
    Config config =
        ConfigFactory.parseString(
                "holdfast.subscription.max-attempts = 1, pekko.actor.provider = missing")
            .withFallback(ConfigFactory.load());
    EventStore own = InMemoryEventStore.builder(config).start();
    get(own.append(AppendEventInput.of("Counter|1", "Counted", Map.of())));
    DurableSubscription subscription =
        DurableSubscription.named("once")
            .onFailure(FailurePolicy.parkStream())
            .start(own, event -> failedFuture(new IllegalStateException("always")));

    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(get(subscription.parked())).map(ParkedEvent::attempts).containsExactly(1);
    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> thread.getName().startsWith("holdfast-in-memory"))
        .isNotEmpty()
        .allMatch(Thread::isDaemon);
    get(subscription.stop());
  }

  @Test
  void endsWithTheActorSystemOfAStoreInMemory() {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "own", TestConfig.PATIENT.withFallback(ConfigFactory.load()));
    DurableSubscription subscription;
    try {
      subscription = caughtUp(InMemoryEventStore.builder(system).start(), "own");
    } finally {
      Stages.end(system);
    }
    get(subscription.stopped());
  }
}
