// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.eventstore.Blocking.await;
import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.it.fixtures.OnBothStores;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An {@code await} in a callback returns, on both stores alike. */
class AwaitInCallbackTest extends OnBothStores {
  record Noted(String text) {}

  private static final Noted NOTED = new Noted("text");

  private final String id = UUID.randomUUID().toString();
  private TypedStreams<Noted> notes;

  @BeforeEach
  void startStore() {
    notes = storeWith(JsonEventSerializer.of(Noted.class)).streams("Note", Noted.class);
  }

  @Test
  void returnsInTheCallbackOfACompleteOrRejectedStage() {
    var complete = notes.append(id, NOTED);
    get(complete);
    assertThat(get(complete.thenApply(done -> await(notes.read(id)))).version()).isOne();

    var rejected = notes.append(id, -1, NOTED);
    assertThat(get(rejected.handle((done, failure) -> await(notes.read(id)))).version()).isOne();
    failure(rejected, RejectedException.class);
  }

  @Test
  void returnsForACallToTheCallbacksOwnStream() {
    var read = notes.append(id, NOTED).thenApply(done -> await(notes.read(id)));
    assertThat(get(read).version()).isOne();

    var retried =
        notes.append(id, 0, NOTED).handle((done, conflict) -> await(notes.append(id, 1, NOTED)));
    assertThat(get(retried).currentVersion()).isEqualTo(2);

    var appended =
        notes
            .store()
            .getStreamVersion("Note|" + id)
            .thenApply(at -> await(notes.tryAppend(id, at, NOTED)).orThrow());
    assertThat(get(appended).currentVersion()).isEqualTo(3);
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
