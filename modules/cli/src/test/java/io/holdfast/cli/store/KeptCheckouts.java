// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The kept processes with waiting events, failing deadlines and pending deletions. The id of a
 * purchase names its situation when the keyspace was kept, and is also the subject of its personal
 * data.
 */
final class KeptCheckouts implements KeptPart {
  sealed interface PurchaseEvent {}

  record Ordered() implements PurchaseEvent {}

  record Charged(String subject, String card) implements PurchaseEvent {}

  record Nudge() {}

  record Task(String text) {}

  record Done(String text) {}

  private static final String NAME = "Checkout";

  /** The first release with waiting events. It has neither deleted nor redacted their copies. */
  private static final String FIRST_RELEASE = "918bfe39";

  private static final List<String> WAITING =
      List.of("waiting", "waiting-deleted", "waiting-erased");

  private final class Warehouse implements StreamDecider<Task, Boolean, Done> {
    @Override
    public Boolean initialState() {
      return false;
    }

    @Override
    public StatePolicy<Boolean> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Done> decide(Task task, Boolean state) {
      failIfFaulty(task.text());
      return List.of(new Done(task.text()));
    }

    @Override
    public Boolean evolve(Boolean state, Done event) {
      return state;
    }
  }

  /** A running node. */
  private final class Shop implements AutoCloseable {
    final Application node = scene.startWith(clock);
    final EventStore store =
        EventStore.builder(node.system())
            .clock(clock)
            .serializer(
                JsonEventSerializer.of(
                    PurchaseEvent.class, Nudge.class, Task.class, Done.class, WorkflowEvent.class))
            .encryption(
                KeptHistory.masterKey(scene.folder()),
                (type, payload) ->
                    payload instanceof Charged it ? Optional.of(it.subject()) : Optional.empty())
            .redaction((type, payload) ->
                payload instanceof Charged it
                    ? Optional.of(new Charged(it.subject(), "no card"))
                    : Optional.empty())
            .start();
    final TypedStreams<Done> tasks = store.streams("Warehouse", Done.class);
    final Workflows workflows =
        Workflows.builder(store)
            .clock(clock)
            .service(Task.class, CommandService.of(tasks, new Warehouse()))
            .run(manager())
            .start();
    final DurableSubscription subscription = get(workflows.subscription(NAME).started());

    Shop() throws Exception {}

    void append(String id, PurchaseEvent event) throws Exception {
      get(store.streams("Purchase", PurchaseEvent.class).append(id, event));
    }

    void passTo(int day) throws Exception {
      clock.set(day(day));
      get(workflows.awaitIdle(Patience.LIMIT));
    }

    List<String> done(String id) throws Exception {
      return get(tasks.read(id)).payloads().stream().map(Done::text).toList();
    }

    @Override
    public void close() {
      node.close();
    }
  }

  private final KeptScene scene;
  private final TestClock clock = TestClock.at(day(0));
  private final Set<String> faults = ConcurrentHashMap.newKeySet();

  KeptCheckouts(KeptScene scene) {
    this.scene = scene;
  }

  private ProcessManager<Void, Void> manager() {
    return ProcessManager.named(NAME)
        .from(FeedOffset.now())
        .deleteAfter(Duration.ofDays(10))
        .sends(Task.class)
        .on(
            "Purchase",
            Ordered.class,
            (step, it) -> send(step, "reserve").schedule(day(1), new Nudge()))
        .onAccepted(
            Task.class, (step, it) -> it.text().equals("reserve") ? send(step, "pack") : step)
        .onDeadline(
            Nudge.class,
            (step, it) -> {
              failIfFaulty("nudge " + step.processId());
              return send(step, "nudge");
            })
        .on(
            "Purchase",
            Charged.class,
            (step, it) -> {
              failIfFaulty("charge " + step.processId());
              return send(step, "ship, " + it.card()).endWhenAnswered();
            })
        .onRefused(Task.class, (step, refusal) -> send(step, "refund"));
  }

  private static Step<Void, Void> send(Step<Void, Void> step, String text) {
    return step.send(step.processId(), new Task(text));
  }

  private void failIfFaulty(String work) {
    if (faults.contains(work)) {
      throw new IllegalStateException("a bug");
    }
  }

  /** Each charge waits behind a failing deadline. */
  @Override
  public void write() throws Exception {
    List<String> ids =
        Stream.concat(WAITING.stream(), Stream.of("shipped", "failed", "never-mind")).toList();
    ids.forEach(id -> faults.add("nudge " + id));
    faults.addAll(List.of("charge failed", "ship, card of never-mind"));
    try (Shop shop = new Shop()) {
      for (String id : ids) {
        shop.append(id, new Ordered());
      }
      shop.passTo(0);
      shop.passTo(2);
      for (String id : ids) {
        shop.append(id, new Charged("buyer-" + id, "card of " + id));
      }
      shop.passTo(2);
      faults.removeAll(List.of("nudge shipped", "nudge failed", "nudge never-mind"));
      shop.passTo(3);
      await().until(() -> get(shop.subscription.parked()).size() == 2);
      shop.passTo(3);
      if (!scene.commit().equals(FIRST_RELEASE)) {
        scene.awaitIn("stream_snapshots", "copies-swept");
      }
      get(shop.workflows.stop());

      for (ParkedEvent parked : get(shop.subscription.parked())) {
        if (parked.streamId().endsWith("|never-mind")) {
          get(shop.subscription.discardParkedAs(parked, DiscardMeaning.NEVER_MIND));
        }
      }
      get(shop.store.deleteStream("Purchase|waiting-deleted", ExpectedVersion.any()));
      get(shop.store.deleteStream("Purchase|waiting-erased", ExpectedVersion.any()));
      get(shop.store.subjects().erase("buyer-waiting-erased"));
    }
  }

  @Override
  public void assertGoesOn() throws Exception {
    clock.set(day(3));
    WAITING.forEach(id -> faults.add("nudge " + id));
    try (Shop shop = new Shop()) {
      shop.passTo(3);
      assertThat(copies()).isNotEmpty();
      for (String id : WAITING) {
        assertThat(shop.done(id)).as(id).containsExactly("reserve", "pack");
        assertThat(get(shop.workflows.waitingEvents(NAME, id)))
            .singleElement()
            .matches(it -> it.streamId().equals("Purchase|" + id) && it.version() == 2);
      }
      assertThat(get(shop.subscription.parked()))
          .extracting(ParkedEvent::streamId)
          .containsExactly(NAME + ".process|failed");

      faults.clear();
      assertThat(get(shop.subscription.replayParked()).failed()).isZero();
      shop.passTo(4);
      if (scene.commit().equals(FIRST_RELEASE)) {
        // Its copy has no redacted form, so nothing tells the erasure from a loss.
        List<ParkedEvent> parked = get(shop.subscription.parked());
        assertThat(parked)
            .map(ParkedEvent::streamId)
            .containsOnly(NAME + ".process|waiting-erased");
        get(shop.subscription.discardParked(parked.getFirst()));
        shop.passTo(4);
      }
      assertResults(shop);
      get(shop.subscription.reset(FeedOffset.beginning()));
      shop.passTo(5);
      assertResults(shop);

      await().untilAsserted(() -> assertThat(copies()).isEmpty());

      String shipped = NAME + ".process|shipped";
      assertThat(get(shop.store.readStream(shipped)).events()).isNotEmpty();
      shop.passTo(14);
      await().until(() -> get(shop.store.readStream(shipped)).events().isEmpty());
    }
  }

  /** A deleted copy has the schema version 2. */
  private List<String> copies() {
    return scene
        .execute("SELECT name FROM KS.stream_snapshots WHERE schema_version = 1 ALLOW FILTERING")
        .stream()
        .map(row -> String.valueOf(row.getString(0)))
        .filter(name -> name.startsWith("input-"))
        .toList();
  }

  private void assertResults(Shop shop) throws Exception {
    for (String id : List.of("waiting", "waiting-deleted", "shipped", "failed")) {
      assertThat(shop.done(id))
          .as(id)
          .containsExactly("reserve", "pack", "nudge", "ship, card of " + id);
    }
    assertThat(shop.done("waiting-erased"))
        .isEqualTo(
            scene.commit().equals(FIRST_RELEASE)
                ? List.of("reserve", "pack", "nudge")
                : List.of("reserve", "pack", "nudge", "ship, no card"));
    assertThat(shop.done("never-mind")).containsExactly("reserve", "pack", "nudge");
    assertThat(get(shop.subscription.parked())).isEmpty();
    assertThat(get(shop.workflows.lateDeadlines(NAME, 10))).isEmpty();
  }

  /** In the past, because the search for left copies compares these times with those of the log. */
  private static Instant day(int number) {
    return Instant.parse("2020-01-01T00:00:00Z").plus(Duration.ofDays(number));
  }
}
