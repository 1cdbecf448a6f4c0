// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.internal.workflows.ProcessReader;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Events that are erased, deleted or upcast while they wait behind a failing deadline. */
@Tag("slow")
@Tag("feed")
class WaitingEventsTest extends WorkflowsFixture {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Duration HOUR = Duration.ofHours(1);

  /** The marker of a deleted copy is shorter, and each copy is longer. */
  private static final int MAX_MARKER = 32;

  private UnaryOperator<EventStoreBuilder> options;
  private String keyspace;

  @Override
  TestCluster.Node start(UnaryOperator<EventStoreBuilder> builder) {
    options = builder;
    keyspace = KEYSPACES.empty();
    return TestCluster.start(CASSANDRA, keyspace, 1, "", builder).node(0);
  }

  private ProcessManager<Void, Void> manager(boolean isFixed) {
    return onRing((step, rang) -> step.schedule(HOUR, new Wake()))
        .onDeadline(
            Wake.class,
            (step, wake) -> {
              if (!isFixed) {
                throw new IllegalStateException("a bug");
              }
              return step;
            })
        .on(name + "x", Whisper.class, (step, it) -> step.send(name, new Visit(it.words())));
  }

  /** Each id gets a process, a subject, and a whisper of this word. The manager then stops. */
  private void letWait(List<String> ids) {
    Workflows workflows = run(manager(/* isFixed= */ false));
    ids.forEach(id -> ring(id, "a"));
    visitorsAfter(workflows, HOUR.multipliedBy(2));
    ids.forEach(
        id -> get(store.streams(name + "x", Whisper.class).append(id, new Whisper(name + id, id))));
    assertThat(visitorsAfter(workflows, Duration.ZERO)).isEmpty();
    assertThat(ids).allMatch(id -> copyOf(id).equals(Optional.of(new Whisper(name + id, id))));
    get(workflows.stop());
  }

  private Optional<Object> copyOf(String id) {
    ReadStreamResult process = get(store.readStream(name + ".process|" + id));
    Object input =
        process.events().get(process.events().size() - 1).metadata().entries().get("inputId");
    return get(store.readSnapshot(process.stream(), "input-" + input, 1))
        .map(StreamSnapshot::state);
  }

  private void delete(String id) {
    get(store.deleteStream(name + "x|" + id, ExpectedVersion.any()));
  }

  @Test
  void anErasureAlsoCoversTheCopy() {
    List<String> erased = List.of("erased", "redacted", "deleted");
    letWait(List.of("kept", "erased", "redacted", "deleted"));

    delete("deleted");
    erased.forEach(id -> get(store.subjects().erase(name + id)));

    assertThat(erased).allMatch(id -> copyOf(id).isEmpty());
    Workflows workflows = run(manager(/* isFixed= */ true));
    assertThat(visitorsAfter(workflows, HOUR)).containsExactlyInAnyOrder("kept", "nobody");
    assertThat(get(workflows.subscription(name).parked())).isEmpty();
  }

  @Test
  void anEventThatIsDeletedAndErasedComesInItsRedactedFormOrWithAWarning() {
    List<String> ids = List.of("redacted", "lost");
    letWait(ids);
    ids.forEach(this::delete);
    ids.forEach(id -> get(store.subjects().erase(name + id)));

    List<String> warnings =
        warningsDuring(() ->
            assertThat(visitorsAfter(run(manager(/* isFixed= */ true)), HOUR))
                .containsExactly("nobody"));

    assertThat(warnings).anyMatch(it -> it.contains(".process|lost' never gets event 1"));
    assertThat(snapshotsOf("redacted")).noneMatch(it -> it.length() > MAX_MARKER);
  }

  /** A restore loads no snapshots of streams. */
  @Test
  void anEventThatIsLostWithItsCopyParksItsProcess() {
    letWait(List.of("1"));
    delete("1");
    CASSANDRA
        .session()
        .execute(
            "DELETE FROM %s.stream_snapshots WHERE stream_id = ?".formatted(keyspace),
            name + ".process|1");

    Workflows workflows = run(manager(/* isFixed= */ true));
    assertThat(visitorsAfter(workflows, HOUR)).isEmpty();

    var parked = get(workflows.subscription(name).parked());
    assertThat(parked)
        .singleElement()
        .satisfies(it -> assertThat(it.error()).contains(name + "x|1", "discard"));
    get(workflows.subscription(name).discardParked(parked.getFirst()));
    idle(workflows);
    assertThat(get(workflows.waitingEvents(name, "1"))).isEmpty();
    assertThat(get(workflows.subscription(name).parked())).isEmpty();
  }

  @Test
  void anEventWaitsForABuildThatWatchesItsEntityType() {
    letWait(List.of("1"));

    Workflows former = run(onRing((step, _) -> step).onDeadline(Wake.class, (step, _) -> step));
    visitorsAfter(former, HOUR);
    assertThat(get(former.subscription(name).parked()))
        .anyMatch(it -> it.error().contains("does not watch"));
    get(former.stop());

    Workflows workflows = run(manager(/* isFixed= */ true));
    get(workflows.subscription(name).replayParked());
    assertThat(visitorsAfter(workflows, HOUR)).containsExactly("1");
  }

  /** The states in the table, as {@code redact} searches them. */
  private List<String> snapshotsOf(String id) {
    return CASSANDRA
        .session()
        .execute(
            "SELECT state FROM %s.stream_snapshots WHERE stream_id = ?".formatted(keyspace),
            name + ".process|" + id)
        .map(row -> StandardCharsets.UTF_8.decode(row.getByteBuffer("state")).toString())
        .all();
  }

  @Test
  void theCopyIsDeletedAfterTheStep() {
    Workflows failing = run(manager(/* isFixed= */ false));
    ring("1", "a");
    visitorsAfter(failing, HOUR.multipliedBy(2));
    ring("1", "hunter2");
    idle(failing);
    assertThat(snapshotsOf("1")).anyMatch(it -> it.contains("hunter2"));
    get(failing.stop());

    visitorsAfter(run(manager(/* isFixed= */ true)), HOUR);

    assertThat(snapshotsOf("1")).noneMatch(it -> it.contains("hunter2"));
  }

  @Test
  void aWaitBehindAFailingDeadlineTimesOutAndNamesIt() {
    Workflows workflows = run(manager(/* isFixed= */ false));
    ring("1", "a");
    visitorsAfter(workflows, HOUR.multipliedBy(2));
    get(store.streams(name + "x", Whisper.class).append("1", new Whisper(name, "hello")));
    idle(workflows);

    assertThat(failureOfShortWait(workflows))
        .isInstanceOfSatisfying(
            NotHandledException.class,
            it -> assertThat(it.reason()).isEqualTo(NotHandledException.Reason.TIMED_OUT))
        .hasMessageContainingAll("deadline Wake", "has failed", "IllegalStateException");
    ProcessReader reader =
        ProcessReader.of(store, name, (event, type) -> Optional.of(event.payloadAs(type)));
    assertThat(get(workflows.waitingEvents(name, "1")))
        .isEqualTo(get(reader.waitingEvents("1")))
        .singleElement()
        .satisfies(it -> assertThat(it.streamId() + "@" + it.version()).isEqualTo(name + "x|1@1"))
        .satisfies(it -> assertThat(it.waitsFor()).startsWith("deadline Wake"));
  }

  private Throwable failureOfShortWait(Workflows workflows) {
    idle(workflows);
    return get(
        workflows
            .subscription(name)
            .awaitHandled(name + "x|1", 1, Duration.ofSeconds(3))
            .handle((done, failure) -> failure));
  }

  @Test
  void aWaitFindsTheProcessOfAnEventThatIsDeleted() {
    letWait(List.of("1"));
    delete("1");
    Workflows failing = run(manager(/* isFixed= */ false));

    assertThat(failureOfShortWait(failing))
        .hasMessageContaining("waits in process '1' for deadline Wake");

    get(failing.stop());
    Workflows fixed = run(manager(/* isFixed= */ true));
    get(fixed.subscription(name).awaitHandled(name + "x|1", 1, Patience.LIMIT));
    assertThat(stored("1")).contains(new Visit("1"));
  }

  @Test
  void aWaitBehindAParkedCommandNamesIt() {
    beforeDecision =
        command -> {
          throw new IllegalArgumentException("a bug");
        };
    Workflows workflows = run(onRing((step, it) -> step.send("hall", new Visit(it.who()))));
    ring("1", "first");
    idle(workflows);
    ring("1", "second");
    idle(workflows);

    assertThat(get(workflows.waitingEvents(name, "1")))
        .singleElement()
        .satisfies(it -> assertThat(it.waitsFor()).contains("command Visit to 'hall'", "parked"));
  }

  /** Adds an exclamation mark, and doubles the word {@code split}. */
  private static List<JsonEvent> upcast(JsonEvent event) {
    String words = event.object().get("words").asText();
    JsonEvent next = event.next(event.object().put("words", words + "!"));
    return words.equals("split") ? List.of(next, next) : List.of(next);
  }

  @Test
  void theEventAndItsCopyAreUpcastAndASplitIsParked() {
    letWait(List.of("kept", "deleted", "split"));
    delete("deleted");

    EventStore newBuild = upcastingStore(name + "x|kept");

    Workflows workflows = start(builder(newBuild).run(manager(/* isFixed= */ true)));

    assertThat(visitorsAfter(workflows, HOUR)).containsExactlyInAnyOrder("kept!", "deleted!");
    assertThat(get(workflows.subscription(name).parked()))
        .isNotEmpty()
        .allMatch(it -> it.streamId().equals(name + ".process|split"))
        .anyMatch(it -> it.error().contains("into 2 parts"));
  }

  @Test
  void thePartsOfAnEventThatWasSplitBeforeItsWaitAreAllTaken() {
    letWait(List.of("1"));
    get(store.streams(name + "x", Whisper.class).append("1", new Whisper(name, "split")));
    EventStore newBuild = upcastingStore(name + "x|1");
    Workflows failing = start(builder(newBuild).run(manager(/* isFixed= */ false)));
    idle(failing);
    assertThat(get(failing.waitingEvents(name, "1"))).hasSize(3);
    get(failing.stop());

    Workflows fixed = start(builder(newBuild).run(manager(/* isFixed= */ true)));

    assertThat(visitorsAfter(fixed, HOUR)).containsExactly("1!", "split!", "split!");
  }

  private EventStore upcastingStore(String whispers) {
    String type = get(store.readStream(whispers)).events().get(0).type();
    JsonEventSerializer.Builder serializer =
        JsonEventSerializer.lossless()
            .register(type, Whisper.class, 2)
            .upcaster(type, 1, Set.of(), WaitingEventsTest::upcast);
    List.of(WorkflowEvent.class, Signal.class, Wake.class, Doors.Command.class, Doors.Event.class)
        .forEach(serializer::register);
    return options.apply(EventStore.builder(system)).serializer(serializer.build()).start();
  }
}
