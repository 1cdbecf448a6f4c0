// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.testkit.ProcessSpecification;
import io.holdfast.workflows.Input;
import io.holdfast.workflows.LateDeadline;
import io.holdfast.workflows.Message;
import io.holdfast.workflows.ProcessInfo;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowMetrics;
import io.holdfast.workflows.Workflows;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The answers to commands, and what an operator sees of processes. */
abstract class AnswersContract extends DecisionsContract {
  private ProcessInfo info(Workflows workflows, String id) {
    return get(workflows.process(name, id)).orElseThrow();
  }

  @Test
  void aSagaGoesStepByStepAndEndsWithItsLastAnswer() {
    lock(name + "poor", true);
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    step.send(name + rang.who(), new Visit("debit")).endWhenAnswered())
                .onAccepted(
                    Visit.class,
                    (step, visit) ->
                        visit.visitor().equals("debit")
                            ? step.send(name, new Visit("credit " + step.processId()))
                            : step)
                .onRefused(
                    Visit.class,
                    (step, refusal) -> step.send(name, new Visit("sorry " + step.processId()))));
    List.of("rich", "poor", "rich").forEach(who -> ring(who, who));

    assertThat(visitorsAfter(workflows, Duration.ZERO))
        .containsExactlyInAnyOrder("credit rich", "sorry poor");
    assertThat(List.of("rich", "poor")).allMatch(id -> info(workflows, id).ended());
  }

  @Test
  void aLastRefusalAfterTheEndIsLoggedCountedAndStored() {
    lock(name + "poor", true);
    ProcessManager<Void, Void> manager =
        onRing((step, rang) ->
                step.send(name, new Visit("credit")).send(name + "poor", new Visit("debit")).end())
            .onRefused(Visit.class, (step, refusal) -> step.send(name, new Visit("sorry")));
    Workflows workflows = run(manager);
    MeterRegistry meters = new SimpleMeterRegistry();
    WorkflowMetrics.of(workflows).bindTo(meters);
    List<String> warnings =
        warningsDuring(() -> {
          ring("1", "a");
          idle(workflows);
        });

    assertThat(warnings).anyMatch(line -> line.contains("endWhenAnswered"));
    assertThat(Doors.visitors(store, name)).containsExactly("credit");
    assertThat(meters.get("holdfast.processes.refusals").functionCounter().count()).isOne();
    ProcessInfo.RefusedCommand refused = info(workflows, "1").refusals().get(0);
    assertThat(refused.command().payload()).isEqualTo(new Visit("debit"));
    assertThat(refused.message()).contains("the door is locked");
    var example = ProcessSpecification.of(manager).when(Input.event(name, "1", new Rang("a")));
    assertThatThrownBy(example.thenEnded()::thenMissesNoRefusal)
        .hasMessageContainingAll("debit", "endWhenAnswered");
  }

  @Test
  void aReasonIsErasedWithTheSubjectOfItsTarget() {
    StreamDecider<Enrol, String, Whisper> quoting =
        new StreamDecider<>() {
          @Override
          public String initialState() {
            return "";
          }

          @Override
          public StatePolicy<String> statePolicy() {
            return StatePolicy.immutable();
          }

          @Override
          public List<Whisper> decide(Enrol command, String heard) {
            throw new CommandRefusedException(heard);
          }

          @Override
          public String evolve(String heard, Whisper whisper) {
            return heard + whisper.words();
          }
        };
    TypedStreams<Whisper> rooms = store.streams(name + "Room", Whisper.class);
    get(rooms.append("one", new Whisper(name, "Ada")));
    get(rooms.append("two", new Whisper(name, "Ada"), new Whisper(name + "b", "Bob")));
    Workflows workflows =
        start(
            builder(store)
                .service(Enrol.class, CommandService.of(rooms, quoting))
                .run(onRing((step, it) -> step.send(it.who(), new Enrol(""))).sends(Enrol.class)));
    List.of("one", "two").forEach(room -> ring("1", room));
    idle(workflows);

    assertThat(info(workflows, "1").refusals())
        .map(refused -> refused.message().orElse("none"))
        .containsExactly("Ada", "none");
    get(store.subjects().erase(name));
    assertThat(info(workflows, "1").refusals()).hasSize(2).allMatch(it -> it.message().isEmpty());
    assertThat(get(store.readStream(name + ".process|1")).toString()).doesNotContain("Ada");
  }

  @Test
  void aProcessShowsItsOpenCommandsAndDeadlines() {
    beforeDecision =
        command -> {
          throw new IllegalArgumentException("a bug");
        };
    Workflows workflows =
        run(
            onRing((step, rang) ->
                step.sendAfter(TIMEOUT, name, new Visit("c"))
                    .send(name, new Visit("a"))
                    .send(name, new Visit("b"))));
    ring("1", "a");
    assertThat(visitorsAfter(workflows, Duration.ofHours(1))).isEmpty();

    ProcessInfo parked = info(workflows, "1");
    assertThat(parked.openCommands())
        .map(Message::payload)
        .containsExactly(new Visit("a"), new Visit("b"));
    assertThat(parked.deadlines()).map(Message::payload).containsExactly(new Visit("c"));
    assertThat(get(workflows.process(name, "2"))).isEmpty();

    beforeDecision = command -> {};
    get(workflows.subscription(name).replayParked());
    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("a", "b", "c");
    assertThat(info(workflows, "1"))
        .isEqualTo(new ProcessInfo(null, false, List.of(), List.of(), List.of()));
  }

  @Test
  void failingDeadlinesAreListedInPagesAndLoggedOnce() {
    beforeDecision =
        command -> {
          if (command.equals(new Visit("bad"))) {
            throw new IllegalStateException("a bug");
          }
        };
    Workflows workflows =
        run(onRing((step, rang) -> step.sendAfter(TIMEOUT, name, new Visit(rang.who()))));
    List<String> bad = IntStream.range(10, 40).mapToObj(String::valueOf).toList();
    bad.forEach(id -> ring(id, "bad"));
    ring("1", "good");
    List<Duration> waits = List.of(TIMEOUT, Duration.ofSeconds(2));

    assertThat(warningsDuring(() -> waits.forEach(wait -> visitorsAfter(workflows, wait))))
        .filteredOn(line -> line.contains("has failed"))
        .hasSize(1);
    List<LateDeadline> late = new ArrayList<>(get(workflows.lateDeadlines(name, 20)));
    late.addAll(get(workflows.lateDeadlines(name, late.get(19), 20)));
    assertThat(late).allMatch(it -> it.failures() == 2).map(LateDeadline::processId).isEqualTo(bad);
  }
}
