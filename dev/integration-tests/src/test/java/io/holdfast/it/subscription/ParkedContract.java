// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.test.Patience;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;

/** A parked event takes effect once, in the real store and in the one in memory. */
interface ParkedContract {
  EventStore eventStore();

  /** Starts a subscription on each node. */
  List<DurableSubscription> startEverywhere(
      BiFunction<ActorSystem<?>, EventStore, DurableSubscription> start);

  /** A category, and the name of its subscription. */
  static String newName() {
    return "p" + UUID.randomUUID().toString().replace("-", "");
  }

  default List<DurableSubscription> start(
      String name, int instances, FeedOffset from, Ledger ledger, boolean inTransactions) {
    DurableSubscriptionBuilder builder =
        DurableSubscription.named(name)
            .filter(FeedFilter.all().category(name))
            .from(from)
            .instances(instances)
            .onFailure(FailurePolicy.parkEvent());
    return startEverywhere((system, store) ->
        inTransactions
            ? builder.startInTransactions(store, 1, ledger)
            : builder.start(
                store, event -> ledger.handle(new FeedBatch(List.of(event), Optional.empty()))));
  }

  default void pay(String stream, int count) {
    get(
        eventStore()
            .appendBatch(
                AppendBatchInput.of(
                    stream,
                    IntStream.range(0, count)
                        .mapToObj(i -> NewEvent.of("Paid", Map.of("cents", 100)))
                        .toList())));
  }

  static void pauseFully(DurableSubscription subscription) {
    get(subscription.pause());
    await()
        .until(() ->
            get(subscription.status()).instances().stream()
                .allMatch(instance -> instance.state() == State.PAUSED));
  }

  /** Handles events 1 and 3 of a stream, and parks event 2. */
  private List<DurableSubscription> parkOne(String name, Ledger ledger, boolean inTransactions) {
    ledger.events.refuse(name + "-1@2");
    pay(name + "-1", 3);
    List<DurableSubscription> nodes =
        start(name, 1, FeedOffset.beginning(), ledger, inTransactions);
    get(nodes.get(0).awaitCaughtUp(Patience.LIMIT));
    return nodes;
  }

  @Test
  default void listsAParkedEventOnceAfterResets() {
    String name = newName();
    Ledger ledger = new Ledger();
    DurableSubscription subscription = parkOne(name, ledger, false).get(0);
    for (int i = 0; i < 2; i++) {
      get(subscription.reset(FeedOffset.beginning()));
      get(subscription.awaitHandled(name + "-1", 3, Patience.LIMIT));
    }
    assertThat(get(subscription.parked())).hasSize(1);
    assertThat(get(subscription.status()).instances().get(0).parkedEvents()).hasValue(1);

    // The instance never comes to the event again.
    get(subscription.reset(FeedOffset.now()));
    ledger.events.accept(name + "-1@2");
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(1, 0, 0));
    assertThat(ledger.events.all()).containsOnlyOnce(name + "-1@2");
  }

  @Test
  default void repeatsAReplayThatARestoreHasUndone() {
    String name = newName();
    String stream = name + "-1";
    Ledger ledger = new Ledger();
    DurableSubscription subscription = parkOne(name, ledger, true).get(0);
    Runnable restore = ledger.backUp();
    ledger.events.accept(stream + "@2");
    get(subscription.replayParked());
    pay(stream, 1);
    get(subscription.awaitHandled(stream, 4, Patience.LIMIT));

    restore.run();
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(ledger.events.all()).hasSize(4).doesNotHaveDuplicates();
  }

  @Test
  default void repeatsMoreReplaysThanFitIntoAnOffset() {
    String name = newName();
    List<String> streams =
        IntStream.range(0, 6).mapToObj(i -> name + "-" + i + "€".repeat(120)).toList();
    Ledger ledger = new Ledger();
    streams.forEach(stream -> ledger.events.refuse(stream + "@1"));
    streams.forEach(stream -> pay(stream, 1));
    DurableSubscription subscription = start(name, 1, FeedOffset.beginning(), ledger, true).get(0);
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    Runnable restore = ledger.backUp();
    streams.forEach(stream -> ledger.events.accept(stream + "@1"));
    assertThat(get(subscription.replayParked()).handled()).isEqualTo(streams.size());

    restore.run();
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(ledger.events.all()).hasSameSizeAs(streams).doesNotHaveDuplicates();
  }

  @Test
  default void replaysOnceAtTheSameTimeAndFromAnOldList() {
    String name = newName();
    Ledger ledger = new Ledger();
    List<DurableSubscription> nodes = parkOne(name, ledger, true);
    List<ParkedEvent> list = get(nodes.get(0).parked());
    ledger.events.accept(name + "-1@2");
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> commit = new CompletableFuture<>();
    ledger.delay = batch -> begun.complete(null) ? commit : completedFuture(null);
    CompletionStage<ReplayedEvents> first = nodes.get(0).replayParked();
    get(begun);
    CompletionStage<ReplayedEvents> second = nodes.get(nodes.size() - 1).replayParked(list);
    // Other requests take as long as the second replay needs to reach the handler.
    for (int i = 0; i < 5; i++) {
      get(nodes.get(0).status());
    }
    commit.complete(null);

    assertThat(get(first).handled() + get(second).handled()).isEqualTo(1);
    assertThat(get(nodes.get(0).replayParked(list))).isEqualTo(new ReplayedEvents(0, 0, 0));
    assertThat(ledger.events.all()).containsOnlyOnce(name + "-1@2");
  }

  @Test
  default void doesNotReplayADiscardedEvent() {
    String name = newName();
    Ledger ledger = new Ledger();
    DurableSubscription subscription = parkOne(name, ledger, true).get(0);
    List<ParkedEvent> list = get(subscription.parked());
    ledger.events.accept(name + "-1@2");
    get(subscription.discardParked(list.get(0)));

    assertThat(get(subscription.replayParked(list))).isEqualTo(new ReplayedEvents(0, 0, 0));
    assertThat(ledger.events.all()).doesNotContain(name + "-1@2");
  }

  @Test
  default void leavesAParkedEventToARebuild() {
    for (boolean inTransactions : List.of(true, false)) {
      String name = newName();
      Ledger ledger = new Ledger();
      DurableSubscription subscription = parkOne(name, ledger, inTransactions).get(0);
      List<ParkedEvent> list = get(subscription.parked());
      pauseFully(subscription);
      ledger.clear();
      ledger.events.accept(name + "-1@2");
      if (!inTransactions) {
        get(subscription.reset(FeedOffset.beginning()));
      }
      assertThat(get(subscription.replayParked()).handled()).isZero();
      get(subscription.resume());
      await().until(() -> ledger.events.all().contains(name + "-1@3"));

      assertThat(get(subscription.parked())).isEmpty();
      get(subscription.replayParked(list));
      assertThat(ledger.events.all()).containsExactly(name + "-1@1", name + "-1@2", name + "-1@3");
    }
  }
}
