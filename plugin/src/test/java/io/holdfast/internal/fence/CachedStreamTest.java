// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.test.ViolatedInvariants;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CachedStreamTest {
  private final CachedStream stream = new CachedStream("a");
  private final List<String> started = new ArrayList<>();

  private CompletableFuture<String> enqueue(String name, CompletableFuture<String> operation) {
    return stream.enqueue(() -> {
      started.add(name);
      return operation;
    });
  }

  @Test
  void runsOneOperationAtATimeInTheOrderOfArrival() {
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> second = new CompletableFuture<>();
    CompletableFuture<String> firstAnswer = enqueue("first", first);
    CompletableFuture<String> secondAnswer = enqueue("second", second);
    assertThat(started).containsExactly("first");

    first.complete("1");
    assertThat(firstAnswer).isCompletedWithValue("1");
    assertThat(started).containsExactly("first", "second");
    assertThat(secondAnswer).isNotDone();
    second.complete("2");
    assertThat(secondAnswer).isCompletedWithValue("2");
  }

  @Test
  void goesOnAfterAnOperationThatFailed() {
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> firstAnswer = enqueue("first", first);
    CompletableFuture<String> secondAnswer =
        enqueue("second", CompletableFuture.completedFuture("2"));
    first.completeExceptionally(new IllegalStateException("planned"));
    assertThat(firstAnswer).isCompletedExceptionally();
    assertThat(secondAnswer).isCompletedWithValue("2");
  }

  @Test
  void goesOnAfterAnOperationThatThrew() {
    CompletableFuture<String> thrown =
        stream.enqueue(() -> {
          throw new IllegalStateException("planned");
        });
    assertThat(thrown).isCompletedExceptionally();
    assertThat(enqueue("second", CompletableFuture.completedFuture("2"))).isCompletedWithValue("2");
  }

  @Test
  void aNewStreamIsNotLost() {
    stream.foundNew();
    assertThat(stream.isLost(stream.epoch())).isFalse();
    stream.foundOwned(Tenure.byClaim(5), StreamContent.EMPTY.withHighest(1));
    assertThat(stream.isLost(5)).isFalse();
    stream.lose(5);
    assertThat(stream.isLost(5)).isTrue();
    assertThat(stream.isLost(7)).isFalse();
  }

  @Test
  void aStreamInDoubtAcceptsNoWriteBeforeItHasANewEpoch() {
    StreamOwnership row = new StreamOwnership(new UUID(0, 1), 5, 2, 0, null);
    StreamContent content = StreamContent.of(row, 3);
    stream.foundOwned(Tenure.of(row), content).beginWrite();
    stream.forget();

    assertThatThrownBy(stream::beginWrite).hasMessageContaining("ONE_OWNER");
    assertThatThrownBy(() -> stream.foundOwned(Tenure.of(row), content))
        .hasMessageContaining("ONE_OWNER");
    assertThatThrownBy(() -> stream.beginTakeover(row, 5, 3)).hasMessageContaining("NO_LEFTOVERS");
    assertThatThrownBy(() -> stream.beginTakeover(row, 6, 1)).hasMessageContaining("NOTHING_LOST");
    assertThat(ViolatedInvariants.take()).hasSize(4);

    stream.beginTakeover(row, 6, 3);
    assertThat(stream.endTakeover(Tenure.byClaim(6), content).isKnown()).isTrue();
  }
}
