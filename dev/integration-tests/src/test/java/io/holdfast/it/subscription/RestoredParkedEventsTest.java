// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A handler's database falls back to a time when events were parked or set aside. */
@Tag("feed")
class RestoredParkedEventsTest {
  private static final String SETS_ASIDE =
      "max-attempts = 1000, min-backoff = 1001 ms, max-backoff = 1001 ms";
  private static final String PARKS = "max-attempts = 1, min-backoff = 10 ms";

  /** It has the separators of an offset. */
  private static final String BAD = "Order|a/b,c:1-2#ü";

  /** Together they are too long for one offset. */
  private static final List<String> LONG_IDS =
      IntStream.range(10, 70).mapToObj(i -> i + "x".repeat(150)).toList();

  private final Ledger ledger = new Ledger();
  private ActorSystem<Void> system;
  private EventStore store;

  @AfterEach
  void stop() {
    Stages.end(system);
  }

  private void configure(String settings) {
    String all = "pekko.actor.provider = local, holdfast.subscription { poll-interval = 50 ms, ";
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "restored",
            ConfigFactory.parseString(all + settings + " }").withFallback(ConfigFactory.load()));
    store = InMemoryEventStore.builder(system).start();
    ledger.events.refuse(BAD + "@1");
    List.of(BAD, BAD, BAD, "good").forEach(this::append);
  }

  private DurableSubscription start(String settings) {
    configure(settings);
    var builder = DurableSubscription.named("payments").onFailure(FailurePolicy.parkStream());
    DurableSubscription subscription = builder.startInTransactions(store, 10, ledger);
    get(subscription.awaitHandled("good", 1, Patience.LIMIT));
    return subscription;
  }

  private void append(String stream) {
    get(store.append(AppendEventInput.of(stream, "Paid", Map.of())));
  }

  private void appendFailingLongIds() {
    LONG_IDS.forEach(stream -> ledger.events.refuse(stream + "@1"));
    LONG_IDS.forEach(this::append);
  }

  private static List<String> effectsUpTo(int version) {
    return IntStream.rangeClosed(0, version)
        .mapToObj(i -> i == 0 ? "good@1" : Handled.name(BAD, i))
        .toList();
  }

  @Test
  void repeatsEventsThatWereSetAsideBeforeLaterOnes() {
    DurableSubscription subscription = start(SETS_ASIDE);
    Runnable restore = ledger.backUp();
    ledger.events.accept(BAD + "@1");
    get(subscription.awaitCaughtUp(Patience.LIMIT));

    restore.run();
    append(BAD);
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(ledger.events.all()).isEqualTo(effectsUpTo(4));
  }

  @Test
  @Tag("slow")
  void repeatsEventsThatAReadModelHadSetAside() {
    configure(SETS_ASIDE);
    SqlEffects sql = SqlEffects.create();
    DurableSubscription subscription =
        JdbcReadModel.builder(sql.database(), "payments")
            .onFailure(FailurePolicy.parkStream())
            .build(
                store,
                (connection, event) -> {
                  ledger.events.check(event);
                  SqlEffects.add(connection, event);
                })
            .start()
            .subscription();
    get(subscription.awaitHandled("good", 1, Patience.LIMIT));
    List<String> tables =
        List.of(
            "holdfast_offsets",
            "holdfast_parked",
            "holdfast_streams",
            "holdfast_batches",
            "effects");
    tables.forEach(table -> sql.execute("CREATE TABLE old_%1$s AS TABLE %1$s".formatted(table)));
    ledger.events.accept(BAD + "@1");
    get(subscription.awaitCaughtUp(Patience.LIMIT));

    List<String> restore =
        tables.stream()
            .map(table -> "DELETE FROM %1$s; INSERT INTO %1$s TABLE old_%1$s;".formatted(table))
            .toList();
    sql.execute("BEGIN; %s COMMIT".formatted(String.join(" ", restore)));
    append(BAD);
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(sql.all()).isEqualTo(effectsUpTo(4));
  }

  @Test
  void repeatsAnOperatorsReplay() {
    DurableSubscription subscription = start(PARKS);
    Runnable restore = ledger.backUp();
    ledger.events.accept(BAD + "@1");
    get(subscription.replayParked());
    append(BAD);
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(ledger.events.all()).isEqualTo(effectsUpTo(4));

    restore.run();
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(ledger.events.all()).isEqualTo(effectsUpTo(4));
  }

  @Test
  void keepsAnEventDiscardedAndRepeatsThoseBehindIt() {
    DurableSubscription subscription = start(PARKS);
    Runnable restore = ledger.backUp();
    ledger.events.accept(BAD + "@1");
    get(subscription.discardParked(get(subscription.parked()).get(0)));
    get(subscription.awaitCaughtUp(Patience.LIMIT));

    restore.run();
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(ledger.events.all()).containsExactly("good@1", BAD + "@2", BAD + "@3");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void repeatsMoreEventsThanFitIntoAnOffset(int instances) {
    DurableSubscription subscription = start(PARKS);
    appendFailingLongIds();
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    get(subscription.rescale(instances));
    assertThat(get(subscription.parked())).hasSize(3 + LONG_IDS.size());
    assertThat(get(ledger.offset(0)).orElseThrow()).hasSizeLessThan(3_100);

    // The backup has some replays, which must not come again.
    replay(subscription, LONG_IDS.subList(0, 25));
    Runnable restore = ledger.backUp();
    replay(subscription, LONG_IDS.subList(25, LONG_IDS.size()));

    restore.run();
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(ledger.events.all()).hasSize(1 + 2 * LONG_IDS.size()).doesNotHaveDuplicates();
  }

  /** Returns when the offsets record the replays: only then can later events follow. */
  private void replay(DurableSubscription subscription, List<String> streams) {
    streams.forEach(stream -> ledger.events.accept(stream + "@1"));
    assertThat(get(subscription.replayParked()).handled()).isEqualTo(streams.size());
    streams.forEach(this::append);
    get(subscription.awaitCaughtUp(Patience.LIMIT));
  }

  @Test
  void repeatsMoreRetriesThanFitIntoAnOffset() {
    DurableSubscription subscription = start(SETS_ASIDE);
    appendFailingLongIds();
    append("good");
    get(subscription.awaitHandled("good", 2, Patience.LIMIT));
    Runnable restore = ledger.backUp();
    ledger.events.accept(BAD + "@1");
    LONG_IDS.forEach(stream -> ledger.events.accept(stream + "@1"));
    get(subscription.awaitCaughtUp(Patience.LIMIT));

    restore.run();
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(ledger.events.all()).hasSize(5 + LONG_IDS.size()).doesNotHaveDuplicates();
  }

  @Test
  void repeatsEventsThatAnEarlierReleaseHasParked() {
    DurableSubscription subscription = start(PARKS);
    ParkedContract.pauseFully(subscription);
    ledger.dropNotes();
    get(subscription.resume());
    append("good");
    get(subscription.awaitHandled("good", 2, Patience.LIMIT));
    Runnable restore = ledger.backUp();
    ledger.events.accept(BAD + "@1");
    get(subscription.replayParked());

    restore.run();
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(ledger.events.all())
        .containsExactly("good@1", "good@2", BAD + "@1", BAD + "@2", BAD + "@3");
  }

  @Test
  @Tag("slow")
  void reportsAnEventThatKeepsFailingWhileItIsSetAside() {
    start("max-attempts = 1000, min-backoff = 501 ms, max-backoff = 501 ms");
    await()
        .until(() -> Measurements.get(system).recentProblems().containsKey("subscription-failing"));
  }
}
