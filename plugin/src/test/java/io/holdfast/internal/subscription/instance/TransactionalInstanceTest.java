// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.HandledAnswer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Handlers that store the offset with their data. */
class TransactionalInstanceTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** The database of a handler. Transactions are carried out when the test says so. */
  private static final class Database implements TransactionalFeedHandler {
    private final List<Runnable> inFlight = new ArrayList<>();
    private final List<Long> effects = new ArrayList<>();
    private final Set<Long> refused = new TreeSet<>();
    private Optional<String> offset = Optional.empty();
    private boolean isAway;

    /** Reads of the offset wait for this. */
    private CompletableFuture<Void> answer = completedFuture(null);

    @Override
    public CompletionStage<Optional<String>> offset(int instance) {
      return isAway
          ? CompletableFuture.failedFuture(new IllegalStateException("no connection"))
          : answer.thenApply(permitted -> offset);
    }

    @Override
    public CompletionStage<?> handle(FeedBatch batch) {
      CompletableFuture<String> result = new CompletableFuture<>();
      inFlight.add(() -> {
        try {
          commit(batch);
          result.complete("committed");
        } catch (IllegalStateException e) {
          result.completeExceptionally(e);
        }
      });
      return result;
    }

    private void commit(FeedBatch batch) {
      OffsetChange change = batch.offset().orElseThrow();
      List<Long> versions =
          batch.events().stream().map(FeedEvent::event).map(event -> event.version()).toList();
      if (isAway || !offset.equals(change.before())) {
        throw new IllegalStateException(isAway ? "no connection" : "another offset is stored");
      }
      if (versions.stream().anyMatch(refused::contains)) {
        throw new IllegalStateException("refused one of " + versions);
      }
      offset = Optional.of(change.after());
      effects.addAll(versions);
    }

    /** Carries out a transaction that was begun, perhaps by an instance that has crashed since. */
    void carryOut(int index) {
      inFlight.remove(index).run();
    }
  }

  private final Database database = new Database();
  private final MemoryStore store = new MemoryStore();

  private TestInstance start(MemoryFeed feed) {
    return new TestInstance(store, feed, database);
  }

  private void carryOutAll(TestInstance instance, Duration time) {
    for (int i = 0; i < 20; i++) {
      while (!database.inFlight.isEmpty()) {
        database.carryOut(0);
        instance.run();
      }
      instance.pass(time.dividedBy(20));
    }
  }

  @Test
  void beginsWhereTheHandlerSaysWhateverTheSubscriptionHasStored() {
    MemoryFeed feed = new MemoryFeed(2);
    feed.append(5);
    database.offset = Optional.of(MemoryFeed.after(2).toString());
    TestInstance instance = start(feed);
    carryOutAll(instance, SECOND);
    assertThat(database.effects).containsExactly(3L, 4L, 5L);

    // Somebody restores a backup while the subscription is paused.
    store.setPaused(true);
    instance.pass(SECOND);
    database.effects.clear();
    database.offset = Optional.empty();
    store.setPaused(false);
    carryOutAll(instance, SECOND.multipliedBy(2));
    assertThat(database.effects).containsExactly(1L, 2L, 3L, 4L, 5L);
  }

  @Test
  void handlesEventsThoughEachReadOfTheOffsetTakesLongerThanAPoll() {
    MemoryFeed feed = new MemoryFeed(2);
    TestInstance instance = start(feed);
    CompletableFuture<Void> slow = new CompletableFuture<>();
    database.answer = slow;
    instance.pass(SECOND.multipliedBy(3));
    feed.append(1);
    instance.run();

    database.answer = new CompletableFuture<>();
    slow.complete(null);
    instance.run();
    assertThat(database.inFlight).hasSize(1);
  }

  @Test
  void parksNoEventWhileTheDatabaseIsAway() {
    MemoryFeed feed = new MemoryFeed(2);
    TestInstance instance = start(feed);
    database.isAway = true;
    feed.append(2);
    instance.run();
    carryOutAll(instance, Duration.ofMinutes(10));
    assertThat(store.parked()).isEmpty();
    assertThat(store.last().state()).isEqualTo("RETRYING");
    assertThat(store.last().error()).contains("no connection");
    database.isAway = false;
    carryOutAll(instance, Duration.ofMinutes(1));
    assertThat(database.effects).containsExactly(1L, 2L);
  }

  /** The event is not tried again after a crash, though no later event was handled. */
  @Test
  void storesTheOffsetAfterAParkedEvent() {
    MemoryFeed feed = new MemoryFeed(2);
    TestInstance instance = start(feed);
    database.refused.add(1L);
    feed.append(1);
    instance.run();
    carryOutAll(instance, SECOND);
    assertThat(store.parked()).extracting(ParkedEvent::version).containsExactly(1L);
    assertThat(database.offset).contains("1#owed:u,s:1/" + MemoryFeed.after(1));
  }

  @Test
  void keepsAParkedEventThatALateTransactionOfAFormerOwnerPasses() {
    MemoryFeed feed = new MemoryFeed(2);
    feed.append(1);
    parkWithoutCommitting();
    TestInstance successor = start(feed);

    carryOutAll(successor, SECOND);
    assertThat(database.offset).contains("1#owed:u,s:1/" + MemoryFeed.after(1));
    assertThat(database.effects).isEmpty();
    assertThat(store.parked()).extracting(ParkedEvent::version).contains(1L);
  }

  /** The offset is the one that the successor has tried to store, but the event is not handled. */
  @Test
  void takesNoTransactionOfAFormerOwnerForItsOwn() {
    MemoryFeed feed = new MemoryFeed(2);
    feed.append(1);
    TestInstance successor = start(feed);
    List<HandledAnswer> answers = successor.ask(1, 1);
    store
        .parked()
        .add(
            new ParkedEvent(
                0, "s", 1, MemoryFeed.after(1), 1, "refused", Instant.EPOCH, UUID.randomUUID()));
    database.offset = Optional.of(MemoryFeed.after(1).toString());

    carryOutAll(successor, SECOND);
    assertThat(answers).containsExactly(new HandledAnswer.Parked(1, "refused"));
  }

  /** Leaves the row of the first event, and the transaction that passes it in flight. */
  private void parkWithoutCommitting() {
    MemoryFeed feed = new MemoryFeed(2);
    feed.append(1);
    database.refused.add(1L);
    TestInstance former = start(feed);
    while (store.parked().isEmpty()) {
      database.carryOut(0);
      former.pass(SECOND);
    }
    assertThat(database.inFlight).hasSize(1);
  }

  @Test
  void storesALaterOffsetWhenNoEventComes() {
    MemoryFeed feed = new MemoryFeed(2);
    feed.append(2);
    feed.delete(1);
    feed.delete(2);
    carryOutAll(start(feed), TestInstance.SETTINGS.idleTime().multipliedBy(3));
    assertThat(database.offset).contains(MemoryFeed.after(2).toString());
    assertThat(store.offset()).isEqualTo(MemoryFeed.after(2));
  }
}
