// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An event at which the handler fails holds up only its stream, and takes effect once. */
@Tag("feed")
class PoisonEventTest {
  enum Kind {
    PLAIN,
    TRANSACTIONS,
    SQL
  }

  private final Ledger ledger = new Ledger();
  private final AtomicInteger attempts = new AtomicInteger();
  private Supplier<List<String>> effects = ledger.events::all;
  private ActorSystem<Void> system;
  private EventStore store;

  private void configure(String settings) {
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "poison",
            ConfigFactory.parseString(
                    "pekko.actor.provider = local, holdfast.subscription { %s }"
                        .formatted(settings))
                .withFallback(ConfigFactory.load()));
    store = InMemoryEventStore.builder(system).start();
  }

  @AfterEach
  void stop() {
    Stages.end(system);
  }

  private void append(String... streams) {
    for (String stream : streams) {
      get(store.append(AppendEventInput.of(stream, "Paid", Map.of())));
    }
  }

  private void count(StreamDomainEvent<?> event) {
    if (event.streamId().equals("bad") && event.version() == 1) {
      attempts.incrementAndGet();
    }
  }

  private static DurableSubscriptionBuilder payments() {
    return DurableSubscription.named("payments").onFailure(FailurePolicy.parkStream());
  }

  private DurableSubscription start(Kind kind) {
    ledger.events.refuse("bad@1");
    append("bad", "bad", "good");
    ledger.delay =
        batch -> {
          count(batch.events().get(0).event());
          return completedFuture(null);
        };
    return switch (kind) {
      case PLAIN ->
          payments()
              .start(
                  store, event -> ledger.handle(new FeedBatch(List.of(event), Optional.empty())));
      case TRANSACTIONS -> payments().startInTransactions(store, 1, ledger);
      case SQL -> {
        SqlEffects sql = SqlEffects.create();
        effects = sql::all;
        yield JdbcReadModel.builder(sql.database(), "payments")
            .onFailure(FailurePolicy.parkStream())
            .batchSize(1)
            .build(
                store,
                (connection, event) -> {
                  count(event);
                  SqlEffects.add(connection, event);
                  ledger.events.check(event);
                })
            .start()
            .subscription();
      }
    };
  }

  /** The backoffs are the default ones, and the attempts outlast any test. */
  @ParameterizedTest
  @EnumSource(Kind.class)
  @Tag("slow")
  void letsOtherStreamsGoOnAndRecoversByItself(Kind kind) {
    configure("max-attempts = 1000");
    DurableSubscription subscription = start(kind);
    CompletableFuture<List<String>> whenHandled =
        subscription
            .awaitHandled("bad", 2, Patience.LIMIT)
            .thenApply(done -> effects.get())
            .toCompletableFuture();
    CompletableFuture<List<String>> whenCaughtUp =
        subscription
            .awaitCaughtUp(Patience.LIMIT)
            .thenApply(done -> effects.get())
            .toCompletableFuture();

    get(subscription.awaitHandled("good", 1, Patience.LIMIT));
    await()
        .until(() ->
            get(subscription.status())
                .instances()
                .get(0)
                .error()
                .filter(error -> error.contains("event 1 of stream 'bad'"))
                .filter(error -> error.contains("no taste"))
                .isPresent());
    assertThat(get(subscription.parked())).isEmpty();
    assertThat(get(subscription.status()).instances().get(0).parkedEvents()).hasValue(0);

    ledger.events.accept("bad@1");
    assertThat(get(whenHandled)).containsExactly("good@1", "bad@1", "bad@2");
    assertThat(get(whenCaughtUp)).containsExactly("good@1", "bad@1", "bad@2");
    await().until(() -> get(subscription.status()).instances().get(0).error().isEmpty());
  }

  /** The backoff is so long that the instance does not wait even for the first. */
  @Test
  void parksTheEventAfterAllItsAttempts() {
    configure(
        "max-attempts = 3, min-backoff = 1001 ms, max-backoff = 1001 ms, poll-interval = 50 ms");
    DurableSubscription subscription = start(Kind.TRANSACTIONS);

    assertThat(
            failure(subscription.awaitHandled("bad", 2, Patience.LIMIT), NotHandledException.class)
                .reason())
        .isEqualTo(NotHandledException.Reason.PARKED);
    assertThat(attempts).hasValue(3);
    assertThat(get(subscription.parked())).extracting(ParkedEvent::attempts).containsExactly(3, 0);
  }

  /** Programs empty their tables as soon as all instances are paused. */
  @Test
  void pausesAfterTheRetryInFlightAndCallsTheHandlerNoMore() {
    configure("min-backoff = 1001 ms, poll-interval = 50 ms");
    append("bad", "bad", "bad");
    CompletableFuture<Void> retry = new CompletableFuture<>();
    DurableSubscription subscription =
        payments()
            .instances(2)
            .start(
                store,
                event ->
                    attempts.incrementAndGet() == 1
                        ? CompletableFuture.failedFuture(new IllegalStateException("not now"))
                        : retry);
    await().until(() -> attempts.get() == 2);

    get(subscription.pause());
    await().until(() -> pausedInstances(subscription) > 0);
    long pausedDuringRetry = pausedInstances(subscription);
    retry.complete(null);
    await().until(() -> pausedInstances(subscription) == 2);
    assertThat(attempts).hasValue(2);
    assertThat(pausedDuringRetry).isEqualTo(1);

    get(subscription.resume());
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(attempts).hasValue(4);
  }

  private static long pausedInstances(DurableSubscription subscription) {
    return get(subscription.status()).instances().stream()
        .filter(instance -> instance.state() == State.PAUSED)
        .count();
  }

  /** The subscription cannot tell this from a crash just after the commit. */
  @ParameterizedTest
  @EnumSource(Repeat.class)
  void repeatsNoParkedEventWhoseCommitIsNotAnswered(Repeat by) {
    configure("max-attempts = 1, min-backoff = 10 ms, poll-interval = 50 ms");
    AtomicBoolean losesAnswer = new AtomicBoolean(true);
    ledger.events.refuse("bad@1");
    append("bad");
    DurableSubscription subscription =
        payments()
            .startInTransactions(
                store,
                1,
                new TransactionalFeedHandler() {
                  @Override
                  public CompletionStage<Optional<String>> offset(int instance) {
                    return ledger.offset(instance);
                  }

                  @Override
                  public CompletionStage<?> handle(FeedBatch batch) {
                    return ledger
                        .handle(batch)
                        .thenRun(() -> {
                          if (!batch.events().isEmpty() && losesAnswer.getAndSet(false)) {
                            throw new IllegalStateException("the connection is lost");
                          }
                        });
                  }
                });
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    ParkedContract.pauseFully(subscription);
    ledger.events.accept("bad@1");
    if (by == Repeat.REBUILD) {
      ledger.clear();
    } else {
      get(subscription.replayParked());
    }
    get(subscription.resume());
    append("good");
    get(subscription.awaitHandled("good", 1, Patience.LIMIT));

    get(subscription.replayParked());
    assertThat(ledger.events.all()).containsExactly("bad@1", "good@1");
    assertThat(get(subscription.parked())).isEmpty();
  }

  enum Repeat {
    REBUILD,
    REPLAY
  }
}
