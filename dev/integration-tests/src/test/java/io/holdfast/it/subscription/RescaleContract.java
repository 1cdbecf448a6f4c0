// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.test.Patience;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The number of instances changes while a subscription runs. */
interface RescaleContract extends ParkedContract {
  private static List<String> streams(String name) {
    return IntStream.range(0, 12).mapToObj(i -> name + "-" + i).toList();
  }

  private static void assertEachOnce(Ledger ledger, List<String> streams, int versions) {
    for (String stream : streams) {
      assertThat(ledger.events.all())
          .filteredOn(event -> event.startsWith(stream + "@"))
          .containsExactlyElementsOf(
              IntStream.rangeClosed(1, versions)
                  .mapToObj(version -> Handled.name(stream, version))
                  .toList());
    }
  }

  /** Changes the number while the instances are at different places, with events left for each. */
  private static void rescaleHalfWay(
      DurableSubscription subscription, Ledger ledger, int instances) {
    AtomicInteger calls = new AtomicInteger();
    CompletableFuture<Void> held = new CompletableFuture<>();
    ledger.delay = batch -> calls.incrementAndGet() > 5 ? held : completedFuture(null);
    get(subscription.resume());
    await().until(() -> calls.get() > 5);
    CompletionStage<Void> rescaled = subscription.rescale(instances);
    // Each call takes long from now on, so that the instances notice the change before they are
    // done.
    ledger.delay =
        batch ->
            rescaled
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(null, 100, TimeUnit.MILLISECONDS);
    held.complete(null);
    get(rescaled);
    assertThat(get(subscription.status()).instances()).hasSize(instances);
  }

  @Test
  default void rescalesInBothDirectionsWithoutLossOrRepetition() {
    for (boolean inTransactions : List.of(true, false)) {
      String name = ParkedContract.newName();
      Ledger ledger = new Ledger();
      List<DurableSubscription> nodes = start(name, 2, FeedOffset.now(), ledger, inTransactions);
      DurableSubscription subscription = nodes.get(0);
      String parked = name + "-parked";
      ledger.events.refuse(parked + "@1");
      pay(parked, 1);
      int versions = 0;
      for (int instances : List.of(4, 1)) {
        get(subscription.awaitCaughtUp(Patience.LIMIT));
        ParkedContract.pauseFully(subscription);
        streams(name).forEach(stream -> pay(stream, 3));
        versions += 3;
        rescaleHalfWay(subscription, ledger, instances);
        for (String stream : streams(name)) {
          get(nodes.get(nodes.size() - 1).awaitHandled(stream, versions, Patience.LIMIT));
        }
        assertEachOnce(ledger, streams(name), versions);
        assertThat(get(subscription.parked()))
            .extracting(ParkedEvent::instance)
            .containsExactly(FeedFilter.sliceOf(parked) * instances / FeedFilter.NUMBER_OF_SLICES);
      }
      ledger.events.accept(parked + "@1");
      assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(1, 0, 0));
      assertEachOnce(ledger, List.of(parked), 1);
    }
  }

  @Test
  default void rescalesInTheMiddleOfTheStreamsAndRebuildsAfterwards() {
    String name = ParkedContract.newName();
    Ledger ledger = new Ledger();
    streams(name).forEach(stream -> pay(stream, 4));
    CompletableFuture<Void> begin = new CompletableFuture<>();
    ledger.delay = batch -> begin;
    DurableSubscription subscription =
        start(name, 4, FeedOffset.streamsFirst(), ledger, true).get(0);
    get(subscription.pause());
    ledger.delay =
        batch -> new CompletableFuture<Void>().completeOnTimeout(null, 100, TimeUnit.MILLISECONDS);
    begin.complete(null);
    rescaleHalfWay(subscription, ledger, 2);
    get(subscription.rescale(8));
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertEachOnce(ledger, streams(name), 4);

    ParkedContract.pauseFully(subscription);
    ledger.clear();
    get(subscription.resume());
    await().until(() -> ledger.events.all().size() >= streams(name).size() * 4);
    assertEachOnce(ledger, streams(name), 4);
  }

  @Test
  default void refusesOtherChangesWhileItRescales() {
    String name = ParkedContract.newName();
    Ledger ledger = new Ledger();
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> held = new CompletableFuture<>();
    ledger.delay = batch -> begun.complete(null) ? held : completedFuture(null);
    pay(name + "-1", 1);
    DurableSubscription subscription = start(name, 2, FeedOffset.beginning(), ledger, false).get(0);
    get(begun);
    CompletionStage<Void> rescaled = subscription.rescale(4);
    await()
        .until(() ->
            get(subscription.status()).instances().stream()
                .anyMatch(instance -> instance.state() == State.STOPPED));

    assertThat(failure(subscription.rescale(8), RejectedException.class))
        .hasMessageContaining("from 2 to 4");
    assertThat(failure(subscription.reset(FeedOffset.now()), RejectedException.class))
        .hasMessageContaining("from 2 to 4");
    assertThatThrownBy(() -> subscription.rescale(3)).hasMessageContaining("divisor of 1024");
    held.complete(null);
    get(rescaled);
  }
}
