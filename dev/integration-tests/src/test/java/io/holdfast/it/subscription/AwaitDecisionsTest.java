// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.NotHandledException.Reason;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code awaitHandled} with the results of a command service. */
class AwaitDecisionsTest {
  record Noted(String text) {}

  /** A command is the list of its notes, and the state counts them. */
  private static final class Notes implements StreamDecider<List<String>, Integer, Noted> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Noted> decide(List<String> notes, Integer count) {
      return notes.stream().map(Noted::new).toList();
    }

    @Override
    public Integer evolve(Integer count, Noted note) {
      return count + 1;
    }
  }

  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "decisions",
          ConfigFactory.parseString("pekko.actor.provider = local")
              .withFallback(ConfigFactory.load()));
  private final EventStore store =
      InMemoryEventStore.builder(system).serializer(JsonEventSerializer.of(Noted.class)).start();

  @AfterEach
  void stop() {
    Stages.end(system);
  }

  private static void assertParkedIn(String streamId, CompletionStage<Void> call) {
    NotHandledException failure = failure(call, NotHandledException.class);
    assertThat(failure.reason()).isEqualTo(Reason.PARKED);
    assertThat(failure.streamId()).isEqualTo(streamId);
  }

  @Test
  void waitsForTheEventsOfACommandAndOfADecisionOverSeveralStreams() {
    AtomicBoolean isRepaired = new AtomicBoolean();
    Set<String> handled = ConcurrentHashMap.newKeySet();
    DurableSubscription subscription =
        DurableSubscription.named("notes")
            .onFailure(FailurePolicy.parkEvent())
            .start(
                store,
                event -> {
                  if (event.event().streamId().equals("Page|2") && !isRepaired.get()) {
                    throw new ParkEventException("no table");
                  }
                  handled.add(((Noted) event.event().payload()).text());
                  return CompletableFuture.completedFuture(null);
                });
    get(subscription.started());
    var pages = CommandService.of(store.streams("Page", Noted.class), new Notes());

    get(subscription.awaitHandled(get(pages.handle("1", List.of("a", "b"))), Patience.LIMIT));
    assertThat(handled).containsOnly("a", "b");

    Committed all =
        get(
            pages.stream("1")
                .and(pages.stream("2"), Integer::sum)
                .and(pages.stream("only read"), Integer::sum)
                .command(count ->
                    List.of(
                        pages.events("1", List.of(new Noted("c"))),
                        pages.events("2", List.of(new Noted("d")))))
                .commit());
    assertParkedIn("Page|2", subscription.awaitHandled(all, Patience.LIMIT));
    assertThat(handled).containsOnly("a", "b", "c");

    Decided<Integer, Noted> parked = get(pages.handle("2", List.of("e")));
    assertParkedIn("Page|2", subscription.awaitHandled(parked, Patience.LIMIT));
    get(subscription.awaitHandled(get(pages.handle("2", List.of())), Patience.LIMIT));

    // A repeat appends nothing, but waits for the events of the first call.
    Commands both = pages.command("1", List.of("f")).and(pages.command("2", List.of("g")));
    for (int call = 0; call < 2; call++) {
      var transaction = get(both.withId("both").tryCommit()).orThrow();
      assertParkedIn("Page|2", subscription.awaitHandled(transaction, Patience.LIMIT));
      var single = get(pages.handleOnce("2", "single", List.of("h")));
      assertParkedIn("Page|2", subscription.awaitHandled(single, Patience.LIMIT));
      assertThat(single.version()).isEqualTo(4);
    }

    isRepaired.set(true);
    get(subscription.replayParked());
    get(subscription.awaitHandled(all, Patience.LIMIT));
    get(subscription.awaitHandled(parked, Patience.LIMIT));
    assertThat(handled).containsOnly("a", "b", "c", "d", "e", "f", "g", "h");
  }
}
