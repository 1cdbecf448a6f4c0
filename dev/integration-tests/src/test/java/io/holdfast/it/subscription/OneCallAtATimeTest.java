// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A transactional handler whose only instance has one connection. */
class OneCallAtATimeTest {
  private static final Duration SHORT = Duration.ofMillis(200);

  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "turns",
          ConfigFactory.parseString(
                  """
                  pekko.actor.provider = local
                  holdfast.subscription { poll-interval = 50 ms, heartbeat-interval = 100 ms, checkpoint-interval = 50 ms, max-attempts = 1, min-backoff = 10 ms, max-backoff = 50 ms }
                  """)
              .withFallback(TestConfig.PATIENT)
              .withFallback(ConfigFactory.load()));
  private final EventStore store = InMemoryEventStore.builder(system).start();
  private final Ledger ledger = new Ledger();
  private final AtomicInteger running = new AtomicInteger();
  private final Queue<String> overlapping = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  private class Handler implements TransactionalFeedHandler {
    @Override
    public CompletionStage<Optional<String>> offset(int instance) {
      return counted("offset", () -> ledger.offset(instance));
    }

    @Override
    public CompletionStage<?> handle(FeedBatch batch) {
      return counted("handle", () -> ledger.handle(batch).thenRun(() -> {}));
    }
  }

  private <T> CompletionStage<T> counted(String method, Supplier<CompletionStage<T>> call) {
    if (running.incrementAndGet() > 1) {
      overlapping.add(method);
    }
    return call.get().whenComplete((value, failure) -> running.decrementAndGet());
  }

  @AfterEach
  void stop() {
    released.complete(null);
    Stages.end(system);
  }

  private void pay() {
    get(store.append(AppendEventInput.of("order", "Paid", Map.of())));
  }

  private DurableSubscription start(DurableSubscriptionBuilder builder, Handler handler) {
    return builder.startInTransactions(store, 1, handler);
  }

  private DurableSubscription start() {
    return start(DurableSubscription.named("payments"), new Handler());
  }

  private void holdNextTransaction() {
    ledger.delay =
        batch -> begun.complete(null) ? released : CompletableFuture.completedFuture(null);
  }

  /** Like a JDBC driver, the handler ignores interrupts. */
  private void blockNextTransaction() {
    ledger.delay =
        batch -> CompletableFuture.completedFuture(begun.complete(null) ? released.join() : null);
  }

  private static InstanceStatus awaitOverdue(DurableSubscription subscription) {
    return await()
        .until(
            () -> get(subscription.status()).instances().get(0),
            status -> status.error().orElse("").contains("has not completed event"));
  }

  private void assertEndsWithoutOverlap(DurableSubscription subscription, String... events) {
    released.complete(null);
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(overlapping).isEmpty();
    assertThat(ledger.events.all()).containsExactly(events);
  }

  @Test
  void questionsWaitForATransactionAndStillSayWhy() {
    DurableSubscription subscription = start();
    pay();
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    holdNextTransaction();
    pay();
    get(begun);

    CompletionStage<Void> handled = subscription.awaitHandled("order", 1, Patience.LIMIT);
    InstanceStatus status = awaitOverdue(subscription);
    assertThat(status.state()).isEqualTo(State.RETRYING);
    assertThat(status.lag().events()).isEqualTo(1);
    assertThat(failure(subscription.awaitCaughtUp(SHORT), NotHandledException.class))
        .hasMessageContaining("1 events ahead");

    assertEndsWithoutOverlap(subscription, "order@1", "order@2");
    get(handled);
  }

  @Test
  void questionsThatHaveWaitedShareTheirReads() {
    AtomicInteger reads = new AtomicInteger();
    AtomicInteger readsBeforeLastEvent = new AtomicInteger();
    holdNextTransaction();
    pay();
    pay();
    DurableSubscription subscription =
        start(
            DurableSubscription.named("payments"),
            new Handler() {
              @Override
              public CompletionStage<Optional<String>> offset(int instance) {
                reads.incrementAndGet();
                return super.offset(instance);
              }

              @Override
              public CompletionStage<?> handle(FeedBatch batch) {
                if (!batch.events().isEmpty()) {
                  readsBeforeLastEvent.set(reads.get());
                }
                return super.handle(batch);
              }
            });
    get(begun);
    int before = reads.get();

    Stream.generate(subscription::status).limit(200).toList().forEach(Stages::get);

    released.complete(null);
    await().until(() -> ledger.events.all().size() == 2);
    assertThat(readsBeforeLastEvent.get() - before).isLessThan(100);
  }

  @Test
  void theInstanceWaitsForAReplay() {
    ledger.events.refuse("order@1");
    pay();
    DurableSubscription subscription =
        start(
            DurableSubscription.named("payments").onFailure(FailurePolicy.parkEvent()),
            new Handler());
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    ledger.events.accept("order@1");
    holdNextTransaction();
    CompletionStage<ReplayedEvents> replayed = subscription.replayParked();
    get(begun);

    pay();
    await()
        .until(() ->
            !overlapping.isEmpty()
                || get(subscription.status()).instances().get(0).state() == State.RETRYING);

    assertEndsWithoutOverlap(subscription, "order@1", "order@2");
    assertThat(get(replayed).handled()).isEqualTo(1);
  }

  @Test
  void noCallFollowsATimeoutBeforeTheMethodHasReturned() {
    blockNextTransaction();
    pay();
    DurableSubscription subscription =
        start(DurableSubscription.named("payments").handlerTimeout(SHORT), new Handler());
    get(begun);

    failure(
        subscription.awaitHandled("order", 1, SHORT.multipliedBy(3)), NotHandledException.class);
    awaitOverdue(subscription);

    assertEndsWithoutOverlap(subscription, "order@1");
  }

  @Test
  void anInterruptEndsAStageThatNeverCompletes() {
    ledger.delay =
        batch ->
            begun.complete(null)
                ? new CompletableFuture<Void>()
                : CompletableFuture.completedFuture(null);
    pay();
    DurableSubscription subscription = start();
    get(begun);

    get(subscription.interrupt());

    get(subscription.awaitHandled("order", 1, Patience.LIMIT));
  }

  @Test
  void aHandlerMayAllowOverlappingCalls() {
    blockNextTransaction();
    pay();
    DurableSubscription subscription =
        start(
            DurableSubscription.named("payments").handlerTimeout(SHORT),
            new Handler() {
              @Override
              public boolean allowsOverlappingCalls() {
                return true;
              }
            });

    get(subscription.awaitHandled("order", 1, Patience.LIMIT));
    assertThat(overlapping).contains("offset", "handle");
  }

  @Test
  void aHandlerWithoutTransactionsMayWaitForAReplay() {
    CompletableFuture<DurableSubscription> self = new CompletableFuture<>();
    AtomicBoolean isReady = new AtomicBoolean();
    pay();
    pay();
    self.complete(
        DurableSubscription.named("payments")
            .onFailure(FailurePolicy.parkEvent())
            .start(
                store,
                event -> {
                  if (event.event().version() == 2) {
                    isReady.set(true);
                    return self.thenCompose(DurableSubscription::replayParked);
                  }
                  return isReady.get()
                      ? ledger.events.update(event.event())
                      : CompletableFuture.failedFuture(new IllegalStateException("too early"));
                }));

    get(get(self).awaitHandled("order", 2, Patience.LIMIT));
    assertThat(ledger.events.all()).containsExactly("order@1");
  }
}
