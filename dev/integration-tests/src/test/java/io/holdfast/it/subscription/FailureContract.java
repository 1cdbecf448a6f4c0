// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedEventHandler;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.metrics.HoldfastMetrics;
import io.holdfast.test.Patience;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;

/** Handlers that fail, block or hang, in the real store and in the one in memory. */
interface FailureContract extends ParkedContract {
  private static DurableSubscriptionBuilder named(String name, FailurePolicy policy) {
    return DurableSubscription.named(name)
        .filter(FeedFilter.all().category(name))
        .onFailure(policy);
  }

  private DurableSubscription run(DurableSubscriptionBuilder builder, FeedEventHandler handler) {
    return startEverywhere((system, store) -> builder.start(store, handler)).get(0);
  }

  private static List<String> upTo(String stream, int version) {
    return IntStream.rangeClosed(1, version).mapToObj(i -> Handled.name(stream, i)).toList();
  }

  private static InstanceStatus first(DurableSubscription subscription) {
    return get(subscription.status()).instances().get(0);
  }

  private static SimpleMeterRegistry metersOf(ActorSystem<?> system) {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    HoldfastMetrics.get(system).bindTo(registry);
    return registry;
  }

  private static double highest(List<SimpleMeterRegistry> nodes, String meter, String... tags) {
    return nodes.stream()
        .flatMap(node -> node.find("holdfast.subscription." + meter).tags(tags).meters().stream())
        .mapToDouble(found -> found.measure().iterator().next().getValue())
        .max()
        .orElse(-1);
  }

  @Test
  default void keepsAStreamInOrderThroughAnOutageAndShowsIt() {
    String name = ParkedContract.newName();
    String stream = name + "-1";
    Handled broker = new Handled();
    broker.refuse(stream + "@1");
    pay(stream, 2);
    List<SimpleMeterRegistry> meters = new ArrayList<>();
    List<Measurements> nodes = new ArrayList<>();
    DurableSubscription subscription =
        startEverywhere(
                (system, store) -> {
                  meters.add(metersOf(system));
                  nodes.add(Measurements.get(system));
                  return named(name, FailurePolicy.retryForever())
                      .start(store, event -> broker.update(event.event()));
                })
            .get(0);

    await().until(() -> first(subscription).attempts() > 5 || !broker.all().isEmpty());
    assertThat(broker.all()).isEmpty();
    await()
        .until(() -> highest(meters, "instances", "subscription", name, "state", "retrying") == 1);
    await().until(() -> highest(meters, "lag", "subscription", name) > 0);
    assertThat(highest(meters, "failures", "subscription", name)).isGreaterThan(5);
    await()
        .until(() ->
            nodes.stream()
                .anyMatch(node -> node.recentProblems().containsKey("subscription-failing")));

    broker.accept(stream + "@1");
    get(subscription.awaitHandled(stream, 2, Patience.LIMIT));
    assertThat(broker.all()).isEqualTo(upTo(stream, 2));
    await().until(() -> highest(meters, "lag", "subscription", name) == 0);
  }

  @Test
  default void parksAStreamAcrossRescalingAndReplaysItInOrder() {
    String name = ParkedContract.newName();
    String stream = name + "-1";
    Ledger ledger = new Ledger();
    ledger.events.refuse(stream + "@2");
    pay(stream, 3);
    pay(name + "-2", 2);
    List<SimpleMeterRegistry> meters = new ArrayList<>();
    DurableSubscription subscription =
        startEverywhere(
                (system, store) -> {
                  meters.add(metersOf(system));
                  return named(name, FailurePolicy.parkStream())
                      .startInTransactions(store, 10, ledger);
                })
            .get(0);
    get(subscription.awaitHandled(name + "-2", 2, Patience.LIMIT));
    get(subscription.rescale(2));
    pay(stream, 2);
    assertThat(
            failure(subscription.awaitHandled(stream, 5, Patience.LIMIT), NotHandledException.class)
                .reason())
        .isEqualTo(NotHandledException.Reason.PARKED);
    List<ParkedEvent> parked = get(subscription.parked());
    assertThat(parked).extracting(ParkedEvent::attempts).containsExactly(3, 0, 0, 0);
    await().until(() -> highest(meters, "parked", "subscription", name) == 4);

    assertThat(get(subscription.replayParked(parked.subList(1, 3))))
        .isEqualTo(new ReplayedEvents(0, 0, 2));
    ledger.events.accept(stream + "@2");
    ledger.events.refuse(stream + "@4");
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(2, 0, 2));
    assertThat(get(subscription.parked()).get(0).error()).contains("no taste for " + stream + "@4");

    ledger.events.accept(stream + "@4");
    CompletionStage<ReplayedEvents> replay = subscription.replayParked();
    for (int i = 0; i < 20; i++) {
      pay(stream, 1);
    }
    get(replay);
    await().until(() -> ledger.events.all().contains(stream + "@25"));
    assertThat(ledger.events.all())
        .filteredOn(event -> event.startsWith(stream))
        .isEqualTo(upTo(stream, 25));
    await().until(() -> highest(meters, "parked", "subscription", name) == 0);
  }

  @Test
  default void waitsAtTheBoundUntilTheFailedEventIsDiscarded() {
    String name = ParkedContract.newName();
    String stream = name + "-1";
    Handled handled = new Handled();
    handled.refuse(stream + "@1");
    pay(stream, 4);
    DurableSubscription subscription =
        run(named(name, FailurePolicy.parkStream(2)), event -> handled.update(event.event()));
    await()
        .until(() ->
            first(subscription).error().orElse("").contains("parkStream(2)")
                || !handled.all().isEmpty());
    List<ParkedEvent> parked = get(subscription.parked());
    assertThat(parked).extracting(ParkedEvent::version).containsExactly(1L, 2L);

    get(subscription.discardParked(parked.get(0)));
    await().until(() -> handled.all().size() >= 3);
    assertThat(handled.all()).isEqualTo(upTo(stream, 4).subList(1, 4));
  }

  @Test
  default void stopsRetryingAnEventThatIsDeleted() {
    String name = ParkedContract.newName();
    Handled handled = new Handled();
    handled.refuse(name + "-1@1");
    DurableSubscription subscription =
        run(named(name, FailurePolicy.retryForever()), event -> handled.update(event.event()));
    pay(name + "-1", 2);
    await().until(() -> first(subscription).attempts() > 0);

    get(eventStore().truncateStream(name + "-1", 2));

    await().until(() -> handled.all().contains(name + "-1@2"));
  }

  @Test
  default void freesAnInstanceFromAStageThatNeverCompletes() {
    String name = ParkedContract.newName();
    AtomicInteger calls = new AtomicInteger();
    pay(name + "-1", 1);
    DurableSubscription subscription =
        run(
            named(name, FailurePolicy.retryForever()),
            event ->
                calls.incrementAndGet() == 1
                    ? new CompletableFuture<Void>()
                    : completedFuture(null));
    await().until(() -> calls.get() == 1);

    get(subscription.interrupt());
    get(subscription.awaitHandled(name + "-1", 1, Patience.LIMIT));
    assertThat(calls).hasValue(2);
  }

  @Test
  default void interruptsAHandlerAfterItsTimeout() {
    String name = ParkedContract.newName();
    AtomicInteger interrupted = new AtomicInteger();
    CompletableFuture<Void> lock = new CompletableFuture<>();
    pay(name + "-1", 1);
    DurableSubscription subscription =
        run(
            named(name, FailurePolicy.parkStream()).handlerTimeout(Duration.ofMillis(100)),
            event -> {
              try {
                lock.get();
              } catch (InterruptedException e) {
                interrupted.incrementAndGet();
              }
              return lock;
            });
    try {
      assertThat(
              failure(
                  subscription.awaitHandled(name + "-1", 1, Patience.LIMIT),
                  NotHandledException.class))
          .hasMessageContainingAll("parked", "100 ms", "handlerTimeout");
      await().until(() -> interrupted.get() > 0);
    } finally {
      lock.complete(null);
    }
  }
}
