// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.eventstore.Blocking.await;
import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.it.fixtures.OnBothStores;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An {@code await} in a callback returns or fails at once, on both stores alike. */
class AwaitInCallbackTest extends OnBothStores {
  record Noted(String text) {}

  private static final Noted NOTED = new Noted("text");

  private final String id = UUID.randomUUID().toString();
  private TypedStreams<Noted> notes;

  @BeforeEach
  void startStore() {
    notes = storeWith(JsonEventSerializer.of(Noted.class)).streams("Note", Noted.class);
  }

  private void assertRefused(CompletionStage<?> stage) {
    assertThat(failure(stage, IllegalStateException.class))
        .hasMessageContainingAll("'Note|" + id + "'", "thenCompose");
  }

  @Test
  void failsForACallToTheCallbacksOwnStream() {
    assertRefused(notes.append(id, NOTED).thenApply(done -> await(notes.read(id))));
    assertRefused(notes.append(id, 0, NOTED).handle((done, conflict) -> await(notes.read(id))));
    assertRefused(
        notes
            .tryAppend(id, NOTED)
            .thenApply(AppendOutcome::orThrow)
            .thenRun(() -> await(notes.read(id))));
    assertRefused(
        notes
            .store()
            .getStreamVersion("Note|" + id)
            .thenAccept(at -> await(notes.append(id, 0, NOTED))));

    assertThat(await(notes.append(id, NOTED).thenCompose(done -> notes.read(id))).version())
        .isEqualTo(3);
  }

  @Test
  void returnsForOtherStreamsEarlierCallsAndOtherThreads() {
    var first = notes.append(id, NOTED);
    assertThat(get(first.thenApply(done -> await(notes.read("other")))).version()).isZero();
    assertThat(get(notes.append(id, NOTED).thenApply(done -> await(first))).currentVersion())
        .isOne();
    Executor own = task -> new Thread(task).start();
    assertThat(
            get(notes.append(id, NOTED).thenApplyAsync(done -> await(notes.read(id)), own))
                .version())
        .isEqualTo(3);
  }

  @Test
  void returnsAfterARead() {
    for (long version = 1; version <= 2; version++) {
      var appended =
          notes.read(id).thenApply(read -> await(notes.append(id, read.version(), NOTED)));
      assertThat(get(appended).currentVersion()).isEqualTo(version);
    }
  }

  @Test
  void returnsIfAnotherStageHidesTheCall() {
    var read =
        notes
            .append(id, NOTED)
            .thenApply(done -> await(completedFuture(id).thenCompose(notes::read)));
    assertThat(get(read).version()).isOne();
  }

  private static final class Counter implements StreamDecider<Noted, Integer, Noted> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public List<Noted> decide(Noted command, Integer count) {
      return List.of(command);
    }

    @Override
    public Integer evolve(Integer count, Noted event) {
      return count + 1;
    }

    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }
  }

  @Test
  void returnsAfterACommandToABusyStream() {
    var service = CommandService.of(notes, new Counter());
    var nested = service.handle(id, NOTED).thenApply(done -> await(service.handle(id, NOTED)));
    get(service.handle(id, NOTED));
    get(nested);

    assertThat(get(service.handle(id, NOTED).thenApply(done -> await(notes.read(id)))).version())
        .isEqualTo(4);
  }

  @Test
  void joinReturnsForACallToTheCallbacksOwnStream() {
    var read =
        notes.append(id, NOTED).thenApply(done -> notes.read(id).toCompletableFuture().join());
    assertThat(get(read).version()).isOne();

    var service = CommandService.of(notes, new Counter());
    var nested =
        service
            .handle(id, NOTED)
            .thenApply(done -> service.handle(id, NOTED).toCompletableFuture().join());
    assertThat(get(nested).version()).isEqualTo(3);
  }
}
