// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.workflows.Doors.Lock;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.workflows.DeadlineStatus;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.UniqueKeyException;
import io.holdfast.workflows.UniqueKeys;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.WorkflowMetrics;
import io.holdfast.workflows.Workflows;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes, deadlines and keys with default settings, in memory and on Cassandra. */
abstract class WorkflowsContract extends OutageContract {
  private static final String SECRET = "0123456789abcdef";

  @Test
  void firesEachDeadlineAtItsTimeAndNotBefore() {
    List<String> delays = List.of("-P1D", "PT1S", "PT15M", "PT5H", "P3D", "P3650D");
    Workflows workflows =
        run(
            onRing((step, rang) ->
                step.sendAfter(Duration.parse(rang.who()), name, new Visit(rang.who()))));
    Instant start = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    delays.forEach(delay -> ring(delay, delay));
    for (int i = 1; i < delays.size(); i++) {
      clock.set(start.plus(Duration.parse(delays.get(i))).minusMillis(1));
      assertThat(visitorsAfter(workflows, Duration.ZERO)).isEqualTo(delays.subList(0, i));
      assertThat(visitorsAfter(workflows, Duration.ofMillis(1)))
          .isEqualTo(delays.subList(0, i + 1));
    }
  }

  @Test
  void compensatesARefusalAndKeepsTheConversation() {
    get(Doors.on(store, command -> {}).handle(name + "-locked", new Lock(true)));
    Workflows workflows =
        run(
            ProcessManager.named(name, 0, Counted.class, (count, event) -> count + 1)
                .sends(Visit.class)
                .on(name, Rang.class, (step, rang) -> second(step.record(new Counted("rang"))))
                .on(
                    name + "x",
                    Knocked.class,
                    Knocked::house,
                    (step, knock) -> second(step.record(new Counted("knocked"))))
                .onRefused(
                    Visit.class,
                    (step, refusal) ->
                        step.send(name, new Visit(refusal.reason().getMessage())).end()));
    get(store.streams(name + "x", Signal.class).append("other", new Knocked("7")));
    idle(workflows);
    EventMetadata request = EventMetadata.empty().withCorrelationId("c").with("traceparent", "t");
    get(
        store
            .streams(name, Signal.class)
            .append("7", ExpectedVersion.any(), NewEvent.of(new Rang("a")).withMetadata(request)));
    idle(workflows);
    ring("7", "too late");
    idle(workflows);

    assertThat(stored("7")).filteredOn(Counted.class::isInstance).hasSize(2);
    assertThat(Doors.visitors(store, name)).containsExactly("first", "the door is locked");
    List<String> causes =
        get(store.readStream(name + ".process|7")).events().stream()
            .map(StreamDomainEvent::id)
            .toList();
    assertThat(get(store.readStream("Door|" + name)).events())
        .allSatisfy(event -> {
          assertThat(event.metadata().withCausationId(null)).isEqualTo(request);
          assertThat(event.metadata().causationId()).isIn(causes);
        });
  }

  private Step<Integer, Counted> second(Step<Integer, Counted> step) {
    return step.state() == 0
        ? step
        : step.send(name, new Visit("first")).send(name + "-locked", new Visit("second"));
  }

  @Test
  void compensatesARefusalOfASharedStream() {
    ModelDecider<Enrol, Integer, Enrolled> oneSeat =
        new ModelDecider<>() {
          @Override
          public DecisionModel<Integer> model(Enrol command) {
            return DecisionModel.of(
                EventQuery.types("Enrolled"),
                Enrolled.class,
                0,
                (count, event) -> count + 1,
                StatePolicy.immutable());
          }

          @Override
          public List<Enrolled> decide(Enrol command, Integer count) {
            if (count > 0) {
              throw new CommandRefusedException("full");
            }
            return List.of(new Enrolled(command.student()));
          }

          @Override
          public Set<String> tags(Enrolled event) {
            return Set.of();
          }
        };
    Workflows workflows =
        start(
            builder(store)
                .service(Enrol.class, CommandService.of(store, oneSeat))
                .run(
                    onRing((step, rang) -> step.send("School|" + name, new Enrol(rang.who())))
                        .sends(Enrol.class)
                        .onRefused(
                            Enrol.class,
                            (step, no) -> step.send(name, new Visit(no.payload().student())))));
    List.of("a", "b", "c").forEach(who -> ring(who, who));

    List<String> all = new ArrayList<>(visitorsAfter(workflows, Duration.ZERO));
    assertThat(all).hasSize(2);
    all.add(
        get(store.readLastEvent("School|" + name))
            .orElseThrow()
            .payloadAs(Enrolled.class)
            .student());
    assertThat(all).containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void sendsNoRefusedCommandAgainWhenItsEventsComeAgain() {
    get(Doors.on(store, command -> {}).handle(name, new Lock(true)));
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    step.send(name, new Visit("refused")).send(name, new Lock(false)))
                .onRefused(Visit.class, (step, refusal) -> step.end())
                .sends(Lock.class));
    ring("1", "a");
    idle(workflows);
    get(workflows.subscription(name).reset(FeedOffset.beginning()));
    assertThat(visitorsAfter(workflows, Duration.ZERO)).isEmpty();
    assertThat(get(store.getStreamVersion("Door|" + name))).isEqualTo(2);
  }

  @Test
  void aClosedStreamRefusesAndAPopularOneTakesAll() {
    get(store.closeStream("Door|closed" + name, ExpectedVersion.any()));
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    step.sendAfter(Duration.ZERO, "closed" + name, new Visit(""))
                        .send("closed" + name, new Visit(rang.who())))
                .onRefused(Visit.class, (step, refusal) -> step.send(name, refusal.payload())));
    List<String> all = IntStream.range(0, 30).mapToObj(i -> "v" + i).toList();
    all.forEach(who -> ring(who, who));
    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactlyInAnyOrderElementsOf(all);
    assertThat(workflows.deadlines(name).failing()).isZero();
  }

  @Test
  void aFailingDeadlineIsCountedAndHoldsUpNoOtherProcess() {
    beforeDecision =
        command -> {
          if (command.equals(new Visit("bad"))) {
            throw new IllegalStateException("a bug");
          }
        };
    Workflows workflows =
        run(
            onRing((step, rang) ->
                step.sendAfter(Duration.ofMinutes(1), name, new Visit(rang.who()))));
    MeterRegistry meters = new SimpleMeterRegistry();
    WorkflowMetrics.of(workflows).bindTo(meters);
    ring("1", "bad");
    ring("2", "good");
    assertThat(visitorsAfter(workflows, Duration.ofMinutes(1))).containsExactly("good");
    assertThat(visitorsAfter(workflows, Duration.ofDays(1))).containsExactly("good");
    assertThat(meters.get("holdfast.deadlines.failing").tag("process", name).gauge().value())
        .isOne();
    beforeDecision = command -> {};
    assertThat(visitorsAfter(workflows, Duration.ofMinutes(5))).containsExactly("good", "bad");
    assertThat(workflows.deadlines(name)).isEqualTo(new DeadlineStatus(0, 0, 0));
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void retriesThroughAnOutageWithoutParking() {
    AtomicInteger failures = new AtomicInteger();
    EventStore failing =
        watched((arguments, real) ->
            arguments.get(0) instanceof AppendToStreams && failures.incrementAndGet() <= 11
                ? failedFuture(new UnavailableException("*", "an outage"))
                : real.get());
    Workflows workflows =
        start(builder(failing).run(onRing((step, rang) -> step.send(name, new Visit(rang.who())))));
    ring("1", "a");
    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("a");
  }

  /** After a node has failed, finding the feed's end waits for its writes in flight. */
  @Test
  void deadlinesDoNotWaitUntilTheEndOfTheFeedIsFound() {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    EventStore slow =
        watched((arguments, real) ->
            arguments.equals(List.of(FeedOffset.now()))
                    && Thread.currentThread().getName().startsWith("holdfast-deadlines-")
                ? gate.thenCompose(open -> real.get())
                : real.get());
    Workflows workflows =
        start(
            builder(slow)
                .run(
                    onRing((step, rang) ->
                        step.sendAfter(Duration.ZERO, name, new Visit(rang.who())))));
    ring("1", "a");
    await().until(() -> Doors.visitors(store, name).equals(List.of("a")));

    // Another node adds an entry, which precedes the place at which this node begins to follow.
    var slots = store.streams(name + ".deadlines", WorkflowEvent.DeadlineQueued.class);
    get(slots.append("0-0", new WorkflowEvent.DeadlineQueued("gone", 1, 0, 0, /* failures= */ 0)));
    gate.complete(null);

    idle(workflows);
    assertThat(get(store.streamExists(slots.streamId("0-0")))).isFalse();
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void theNextRunnerSkipsWaitingDeadlinesAndLaterWorksThemOffWithBackpressure() {
    int count = 3_000;
    Instant midnight = clock.instant().plus(Duration.ofDays(7));
    ProcessManager<Void, Void> manager =
        onRing((step, rang) -> {
          Step<Void, Void> next = step;
          for (int i = 0; i < 200; i++) {
            next = next.sendAt(midnight, name, new Visit(rang.who() + "-" + i));
          }
          return next;
        });
    CompletableFuture<Void> gate = new CompletableFuture<>();
    List<CompletionStage<?>> snapshots = new CopyOnWriteArrayList<>();
    AtomicLong lowestRead = new AtomicLong();
    AtomicInteger firing = new AtomicInteger();
    Set<String> slots = ConcurrentHashMap.newKeySet();
    EventStore view =
        watched((arguments, real) -> {
          if (arguments.get(0) instanceof StreamSnapshot) {
            snapshots.add(real.get());
            return snapshots.get(snapshots.size() - 1);
          } else if (arguments.size() > 1 && arguments.get(1) instanceof ReadStreamOptions range) {
            if (arguments.get(0).toString().contains(".deadlines|")) {
              slots.add(arguments.get(0).toString());
              lowestRead.accumulateAndGet(range.fromVersion(), Math::min);
            } else if (range.toVersion() == range.fromVersion() + 1) { // One message of a process.
              firing.incrementAndGet();
              return gate.thenCompose(open -> real.get());
            }
          }
          return real.get();
        });
    Workflows first = start(builder(view).run(manager));
    IntStream.range(0, count / 200).forEach(who -> ring(who + "x".repeat(300), "" + who));
    idle(first);
    get(first.stop());
    snapshots.forEach(Stages::get);

    lowestRead.set(Long.MAX_VALUE);
    Workflows second = start(builder(view).run(manager));
    idle(second);
    assertThat(lowestRead).hasValueGreaterThan(count - 1_000);

    clock.set(midnight.plus(Duration.ofDays(7)));
    await().until(() -> second.deadlines(name).overdue() >= count && firing.get() > 0);
    assertThat(firing).hasValueLessThanOrEqualTo(256);
    gate.complete(null);
    // Behind the proxy, each command takes an append of its own: minutes on busy cores.
    await().atMost(Patience.WHOLE_JOB).until(() -> second.deadlines(name).overdue() == 0);
    assertThat(visitorsAfter(second, Duration.ofMinutes(5))).hasSize(count).doesNotHaveDuplicates();
    assertThat(slots).isNotEmpty().noneMatch(slot -> get(store.streamExists(slot)));
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void anIdleRunnerThatLosesTheStoreStepsBack() {
    AtomicBoolean isCutOff = new AtomicBoolean();
    EventStore view =
        watched((arguments, real) ->
            arguments.equals(List.of("ready")) && isCutOff.getAndSet(false)
                ? failedFuture(new UnavailableException("*", "cut off"))
                : real.get());
    Workflows workflows =
        start(
            builder(view)
                .run(
                    onRing((step, rang) ->
                        step.sendAfter(Duration.ofDays(1), name, new Visit(rang.who())))));
    ring("1", "a");
    idle(workflows);
    isCutOff.set(true);
    clock.advance(Duration.ofMinutes(1));
    await().until(() -> workflows.deadlines(name).interruptions() > 0);
    assertThat(visitorsAfter(workflows, Duration.ofDays(1))).containsExactly("a");
  }

  @Test
  void erasureAndDeletionDropMessagesButNotTheirRedactedForms() {
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    step.schedule(Duration.ofHours(1), new Whisper(name + rang.who(), rang.who())))
                .onDeadline(
                    Whisper.class,
                    (step, whisper) -> step.send(name, new Visit(whisper.words())).end()));
    List.of("erased", "redacted", "deleted", "kept").forEach(who -> ring(who, who));
    idle(workflows);
    assertThat(get(store.subjects().erase(name + "erased"))).isTrue();
    get(store.subjects().erase(name + "redacted"));
    get(store.deleteStream(name + ".process|deleted", ExpectedVersion.any()));

    assertThat(visitorsAfter(workflows, Duration.ofHours(1)))
        .containsExactlyInAnyOrder("kept", "nobody");
    assertThat(workflows.deadlines(name).failing()).isZero();
  }

  /** Counts the whispers that it records, and reports their number after a knock. */
  private ProcessManager<Total, Whisper> whispering() {
    return ProcessManager.named(
            name, new Total(0), Whisper.class, (total, _) -> new Total(total.n() + 1))
        .sends(Visit.class)
        .on(name, Rang.class, (step, rang) -> step.record(new Whisper(name + rang.who(), "")))
        .on(name, Knocked.class, (step, _) -> step.send(name, new Visit("" + step.state().n())));
  }

  @Test
  void noProcessReactsOnAStateThatLacksAnErasedEvent() {
    Workflows workflows = run(whispering());
    List.of("a", "b").forEach(who -> ring("1", who));
    idle(workflows);
    get(store.subjects().erase(name + "a"));
    get(store.streams(name, Signal.class).append("1", new Knocked("")));

    assertThat(visitorsAfter(workflows, Duration.ofHours(1))).isEmpty();
    assertThat(get(workflows.subscription(name).parked()))
        .singleElement()
        .satisfies(parked -> assertThat(parked.error()).contains("Whisper", "evolvingErased"));
    assertThat(get(workflows.process(name, "1")).orElseThrow().state()).isNull();
    get(workflows.stop());

    Workflows accepting = run(whispering().evolvingErased((total, _) -> new Total(total.n() + 10)));
    get(accepting.subscription(name).started());
    get(accepting.subscription(name).replayParked());
    assertThat(visitorsAfter(accepting, Duration.ZERO)).containsExactly("11");
  }

  @Test
  void badInputIsParkedWithItsRemedyAndStoresNothing() {
    Map<String, UnaryOperator<Step<Void, Void>>> bad =
        Map.of(
            "times must be from 1970", step -> step.sendAt(Instant.MAX, name, new Visit("")),
            "set no deadline",
                step -> step.schedule(Duration.ofSeconds(Long.MAX_VALUE), new Wake()),
            "name this class in ProcessManager.sends", step -> step.send(name, new Lock(true)),
            "name this class in ProcessManager.onDeadline",
                step -> step.schedule(Duration.ZERO, ""),
            "give only the part after", step -> step.send("Door|1", new Visit("")));
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    bad.getOrDefault(rang.who(), it -> it)
                        .apply(step.send(name, new Visit(rang.who()))))
                .onDeadline(Wake.class, (step, wake) -> step));
    bad.keySet().forEach(remedy -> ring(remedy, remedy));
    ring("good", "good");

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("good");
    assertThat(get(workflows.subscription(name).parked()))
        .hasSize(bad.size())
        .allSatisfy(
            parked -> assertThat(parked.error()).contains(parked.streamId().split("\\|", 2)[1]));
    bad.keySet().forEach(id -> assertThat(stored(id)).isEmpty());
  }

  @Test
  void refusesToStartWithoutAServiceOrTheModulesEvents() {
    assertThatThrownBy(() -> run(ProcessManager.named(name).sends(Wake.class)))
        .hasMessageContainingAll("0 services take commands", "Wake");
    assertThatThrownBy(() -> builder(InMemoryEventStore.of(Signal.class)).start())
        .hasMessageContaining("register io.holdfast.workflows.WorkflowEvent");
  }

  @Test
  void refusesToStartWithAStoredClassThatTheSerializerLacks() {
    EventStore lacking =
        InMemoryEventStore.builder(system)
            .serializer(JsonEventSerializer.of(WorkflowEvent.class, Signal.class, Visit.class))
            .start();
    Map<ProcessManager<?, ?>, Class<?>> managers =
        Map.of(
            visits().sends(Lock.class),
            Lock.class,
            visits().sends(Doors.Command.class),
            Lock.class,
            visits().onDeadline(Unregistered.class, (step, _) -> step),
            Unregistered.class,
            ProcessManager.named(name, 0, Counted.class, (count, _) -> count),
            Counted.class);

    managers.forEach((manager, missing) ->
        assertThatThrownBy(() -> start(builder(lacking).run(manager)))
            .hasMessageContainingAll(name, missing.getName(), "register"));
    start(builder(lacking).run(visits().onDeadline(Object.class, (step, _) -> step)));
  }

  @Test
  void aKeyChangesOnlyTogetherWithItsOwner() {
    UniqueKeys keys =
        get(UniqueKeys.open(store, name, SECRET, key -> key.toLowerCase(Locale.ROOT)));
    var doors = Doors.on(store, command -> {});
    Commands visit = doors.command(name, new Visit("v"));
    Committed claimed = get(visit.and(keys.claim("Ada@example.com", "1")).commit());
    assertThat((claimed + " " + claimed.streams()).toLowerCase(Locale.ROOT))
        .doesNotContain("example");

    UniqueKeyException taken =
        failure(visit.and(keys.claim("ADA@example.com", "2")).commit(), UniqueKeyException.class);
    assertThat(taken.owner()).contains("1");
    assertThat(taken).hasMessageNotContaining("example");
    failure(keys.release("ada@example.com", "2").commit(), UniqueKeyException.class);
    get(visit.and(keys.change("ada@example.com", "ADA@example.com", "1")).commit());
    Commands change = visit.and(keys.change("ada@example.com", "b", "1")).withId("change");
    get(change.commit());
    get(change.commit());
    failure(visit.and(keys.change("ada@example.com", "c", "1")).commit(), UniqueKeyException.class);
    failure(
        keys.change("ada@example.com", "ADA@example.com", "1").commit(), UniqueKeyException.class);
    get(doors.handle(name, new Lock(true)));
    failure(visit.and(keys.release("b", "1")).commit(), CommandRefusedException.class);

    assertThat(Doors.visitors(store, name)).hasSize(3);
    assertThat(Stream.of("ada@example.com", "B", "c").map(key -> get(keys.ownerOf(key)).orElse("")))
        .containsExactly("", "1", "");
    assertThat(
            failure(
                UniqueKeys.open(store, name, SECRET + "x", key -> key), RejectedException.class))
        .hasMessageContaining("another secret");
    assertThatThrownBy(() -> keys.claim("", "1")).hasMessageContaining("is empty");
  }
}
