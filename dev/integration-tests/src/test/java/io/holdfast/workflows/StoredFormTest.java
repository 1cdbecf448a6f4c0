// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static io.holdfast.eventstore.Blocking.await;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.handler.PositionLog;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.workflows.Engine;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Memos;
import io.holdfast.internal.workflows.intake.Inputs;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.Routing;
import io.holdfast.internal.workflows.process.Targets;
import io.holdfast.internal.workflows.progress.FormerMarks;
import io.holdfast.internal.workflows.progress.FormerOffers;
import io.holdfast.internal.workflows.progress.Offer;
import io.holdfast.internal.workflows.progress.ProgressLog;
import io.holdfast.internal.workflows.timers.TimingWheel;
import io.holdfast.it.workflows.Doors;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Stored streams have these ids and this JSON: never change them. */
class StoredFormTest {
  private final EventSerializer serializer =
      JsonEventSerializer.of(WorkflowEvent.class, Doors.Command.class);
  private final EventStore store = InMemoryEventStore.builder().serializer(serializer).start();

  private String json(Object payload) {
    String type = serializer.typeOf(payload).orElseThrow();
    return type + serializer.serialize(type, payload).bytes().utf8String().replace('"', '\'');
  }

  private List<String> stored(String streamId) {
    return await(store.readStream(streamId)).events().stream()
        .map(event -> json(event.payload()))
        .toList();
  }

  @Test
  void ofAStep() {
    ProcessManager<?, ?> manager =
        ProcessManager.named("Ring")
            .sends(Doors.Visit.class)
            .on(
                "Bell",
                String.class,
                (step, who) ->
                    step.send("a", new Doors.Visit(who))
                        .sendAfter(Duration.ofSeconds(1), "b", new Doors.Visit(who))
                        .end());
    Targets targets = new Targets(Map.of(Doors.Command.class, Doors.on(store, command -> {})));
    StreamDomainEvent<String> event =
        new StreamDomainEvent<>("e1", "Bell|1", "Visit", 1, 5, "Ada", EventMetadata.empty());
    TimingWheel wheel = new TimingWheel("Ring", store, InstantSource.system(), slot -> {});
    Host host = new SimulatedSubscription(List.of(), new Random(1), SimulatedStore.Bug.NONE);
    Inputs inputs =
        new Engine(
                manager.definition(),
                new Routing(manager.definition(), store),
                targets,
                wheel,
                InstantSource.system(),
                host,
                () -> {})
            .inputs;
    await(
        await(
                inputs.offer(
                    List.of(new FeedEvent(event, FeedOffset.beginning(), true)),
                    await(FormerMarks.readFirst(store, "Ring"))))
            .take(event));

    assertThat(stored("Ring.process|1"))
        .containsExactly(
            "Visit{'visitor':'Ada'}",
            "ProcessCommandQueued{'id':'418e1561-2b45-3ab1-b0ae-8a9d1a3e1fb3','target':'a'}",
            "Visit{'visitor':'Ada'}",
            "ProcessDeadlineSet{'id':'e4e14ad7-63b2-338e-9716-c28a8366d546','target':'b','dueMillis':1005}",
            "ProcessEnded{}");
    assertThat(await(store.readLastEvent("Ring.process|1")).orElseThrow().tags())
        .containsExactly("holdfast-command:input-6a61e4b8-1cc6-3bbf-ac5e-a727d1dbb250");
    StreamDomainEvent<?> offers = await(store.readLastEvent("Ring.progress|log")).orElseThrow();
    assertThat(offers.payload()).isEqualTo(new WorkflowEvent.ProcessInputIgnored());
    assertThat(offers.metadata().entries())
        .hasToString("{offers=[[Bell|1, 1, 6a61e4b8-1cc6-3bbf-ac5e-a727d1dbb250, 1, 0]]}");
    assertThat(json(new ProcessCommandAnswered("c", true)))
        .isEqualTo("ProcessCommandAnswered{'id':'c','accepted':true}");
  }

  @Test
  void ofADeadline() {
    TimingWheel wheel = new TimingWheel("Ring", store, TestClock.at(Instant.EPOCH), slot -> {});
    await(wheel.add(List.of(new DeadlineQueued("1", 4, 3_600_000, 3_600_000, 0))));
    assertThat(stored("Ring.deadlines|1-2"))
        .containsExactly(
            "DeadlineQueued{'processId':'1','version':4,'dueMillis':3600000,'attemptMillis':3600000,'failures':0}");
  }

  @Test
  void ofAKey() {
    await(
        await(UniqueKeys.open(store, "Email", "0123456789abcdef", key -> key))
            .claim("ada@example.com", "1")
            .commit());
    assertThat(stored("Email.key|4b3402f0ed02eceb0d4e9d0ce6c1e6d2588464ebdaa46618fb4d4e1829755f6b"))
        .containsExactly("UniqueKeyClaimed{'owner':'1'}");
  }

  @Test
  void ofASnapshot() {
    ProcessState<String> state =
        ProcessState.initial("own", 1)
            .after(new WorkflowEvent.ProcessCommandQueued("a", "target"))
            .after(new WorkflowEvent.ProcessDeadlineSet("b", "", 5))
            .after(new ProcessCommandAnswered("end-when-answered", true));
    assertThat(json(Memos.asState(state.toSnapshot())))
        .isEqualTo("ProcessCommandQueued{'id':'note','target':'ENDING;3;a;b;0:0:true,1:5:false'}");
    assertThat(ProcessState.restored("own", "ENDING;3;a;b;0:0:true,1:5:false", 1)).contains(state);
    assertThat(ProcessState.restored("own", "ENDING;3;a;b", 1)).isEmpty();
  }

  @Test
  void ofAPosition() {
    var position =
        new PositionLog.Position(
            new SliceRange(0, 511), "here", List.of(new UnhandledEvents("Bell|1", 2, 3)));

    await(new ProgressLog("Ring", store).add(position, /* start= */ 1, /* passedMillis= */ 5));

    assertThat(await(store.readStream("Ring.progress|log")).events())
        .map(it ->
            (it.type() + new TreeMap<>(it.metadata().entries())).replaceAll("[-0-9a-f]{36}", "ID"))
        .containsExactly(
            "ProcessInputIgnored{position=ID, unhandled=[[Bell|1, 2, 3]]}",
            "ProcessInputIgnored{bookmark=here, passedMillis=5, position=ID, slices=[0, 511], start=1}");
  }

  @Test
  void ofAFormerOffer() {
    NewEvent<?> memo =
        Memos.of(Map.of("process", "1", "afterVersion", 7))
            .withTags("6a61e4b8-1cc6-3bbf-ac5e-a727d1dbb250");
    await(Memos.append(store, "Ring.inputs|2809b523-c1ad-3a37-ab1a-03d69c132962", memo));
    var event = new StreamDomainEvent<>("e1", "Bell|1", "Rang", 1, 5, "Ada", EventMetadata.empty());
    List<Offer> found = new ArrayList<>();

    await(
        new FormerOffers("Ring", store.streams("Ring.process", Object.class))
            .allow(event, offer -> completedFuture(found.add(offer))));

    assertThat(found).containsExactly(Offer.of(event, "1", 7));
  }
}
