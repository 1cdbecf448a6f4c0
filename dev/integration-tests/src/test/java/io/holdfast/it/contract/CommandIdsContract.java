// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.it.fixtures.ReadCounter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Commands with ids. A new service stands for another node, or for a restart. */
interface CommandIdsContract extends StoreUnderTest {
  private CommandService<String, String, String> newService() {
    return CommandService.of(store(), new Letters(), String.class);
  }

  @Test
  default void givesARepeatedCommandItsFirstEvents() {
    CommandService<String, String, String> service = newService();
    CommandService<String, String, String> outdated = newService();
    get(outdated.handle(streamId(), "x"));
    Decided<String, String> first = get(service.handleOnce(streamId(), "Größe 1", "ab"));
    get(service.handle(streamId(), "c"));
    forget(streamId());

    for (var repeating : List.of(service, outdated, newService())) {
      // The decider would refuse this command.
      assertThat(get(repeating.handleOnce(streamId(), "Größe 1", "?")))
          .isEqualTo(new Decided<>(first.events(), "xabc", 3));
    }
    assertThat(get(service.handleOnce(streamId(), "Größe 2", "ab")).state()).isEqualTo("xabcab");

    get(store().deleteStream(streamId(), ExpectedVersion.any()));
    assertThat(get(service.handleOnce(streamId(), "Größe 1", "d")).version()).isEqualTo(7);
  }

  @Test
  default void storesRacingCommandsWithOneIdOnce() {
    List<CommandService<String, String, String>> services = List.of(newService(), newService());
    List<CompletionStage<Decided<String, String>>> calls =
        IntStream.range(0, 20)
            .mapToObj(i -> services.get(i % 2).handleOnce(streamId(), "one", "ab"))
            .toList();
    calls.forEach(call -> assertThat(get(call).events()).isEqualTo(read().events()));
    assertThat(versions()).containsExactly(1L, 2L);
  }

  @Test
  default void findsACommandBeforeTheSnapshot() {
    StateSnapshots<String> snapshots =
        StateSnapshots.of("letters", 1, String.class).withInterval(4);
    CommandService<String, String, String> service = newService().withSnapshots(snapshots);
    Decided<String, String> first = get(service.handleOnce(streamId(), "early", "ab"));
    get(service.handle(streamId(), "cd"));
    await()
        .until(() ->
            get(store().readSnapshot(get(store().getStreamInfo(streamId())), "letters", 1))
                .isPresent());

    ReadCounter counter = new ReadCounter(store());
    CommandService<String, String, String> restarted =
        CommandService.of(counter.store(), new Letters(), String.class).withSnapshots(snapshots);
    get(restarted.handle(streamId(), "e"));
    assertThat(counter.events()).as("events read for a command without an id").isZero();
    assertThat(get(restarted.handleOnce(streamId(), "early", "ab")).events())
        .isEqualTo(first.events());
    counter.reads();
    assertThat(get(restarted.handleOnce(streamId(), "late", "f")).state()).isEqualTo("abcdef");
    assertThat(counter.reads()).as("reads for a new id").isZero();
  }

  @Test
  default void findsACommandWhoseEventsAreNoneOfItsModel() {
    ModelDecider<String, Integer, String> blind =
        new ModelDecider<>() {
          @Override
          public DecisionModel<Integer> model(String command) {
            return DecisionModel.of(
                EventQuery.tags("other"),
                String.class,
                0,
                (n, event) -> n + 1,
                StatePolicy.immutable());
          }

          @Override
          public List<String> decide(String command, Integer count) {
            return List.of(command);
          }

          @Override
          public Set<String> tags(String event) {
            return Set.of("own");
          }
        };
    List<CompletionStage<Decided<Integer, String>>> calls =
        IntStream.range(0, 4)
            .mapToObj(i -> CommandService.of(store(), blind).handleOnce(streamId(), "one", "a"))
            .toList();
    calls.forEach(call -> assertThat(get(call)).isEqualTo(get(calls.get(0))));
    assertThat(read().events())
        .map(StreamDomainEvent::tags)
        .containsExactly(Set.of("own", "holdfast-command:one"));
  }

  private CommandService<String, String, String> words() {
    return CommandService.of(store().streams("Word", String.class), new Letters());
  }

  private List<String> states(CommandService<String, String, String> typed, Committed committed) {
    return Stream.of("-1", "-2")
        .map(end -> committed.decided(typed, streamId() + end).state())
        .toList();
  }

  private Commands transaction(String first, String second) {
    return transaction(words(), first, second);
  }

  private Commands transaction(
      CommandService<String, String, String> typed, String first, String second) {
    return typed.command(streamId() + "-1", first).and(typed.command(streamId() + "-2", second));
  }

  @Test
  default void storesATransactionOfTypedCommandsOnce() {
    var words = words();
    Committed first = get(transaction(words, "ab", "c").withId("one").commit());
    assertThat(states(words, first)).containsExactly("ab", "c");
    var restarted = words();
    Committed retried = get(transaction(restarted, "?", "?").withId("one").commit());
    assertThat(retried.streams()).isEqualTo(first.streams());
    assertThat(states(restarted, retried)).containsExactly("ab", "c");

    assertThat(failure(transaction("d", "?").commit(), IllegalStateException.class))
        .hasMessage("c");
    assertThat(states(words, get(transaction(words, "", "e").tryCommit()).orThrow()))
        .containsExactly("ab", "ce");
  }

  @Test
  default void takesNoCommandToOtherStreamsForARepeat() {
    CommandService<String, String, String> words = words();
    String first = streamId() + "-1";
    get(words.handleOnce(first, "single", "a"));
    get(transaction("b", "c").withId("both").commit());

    for (CompletionStage<?> other :
        List.of(
            transaction("x", "x").withId("single").commit(),
            words.handleOnce(first, "both", "x"),
            words
                .command(first, "x")
                .and(words.command(first + "3", "x"))
                .withId("both")
                .commit())) {
      assertThat(failure(other, ConcurrencyException.class)).hasMessageContaining("its own id");
    }
    assertThat(states(words, get(transaction(words, "", "").commit()))).containsExactly("ab", "c");
  }

  @Test
  default void rejectsAWrongCommandId() {
    for (String wrong : List.of("", "x".repeat(401))) {
      assertThat(failure(newService().handleOnce(streamId(), wrong, "a"), RejectedException.class))
          .hasMessageContainingAll(wrong.length() + " characters", "1–400", "UUID");
    }
    failure(newService().handleOnce(streamId(), "half \uD83D", "a"), RejectedException.class);
    assertThat(versions()).isEmpty();
  }
}
