// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.async.DeferredActions;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class PreparedPartsTest {
  private final PreparedParts parts = new PreparedParts();
  private final UUID transaction = UUID.randomUUID();
  private final List<String> done = new ArrayList<>();
  private final Runnable sendRow = this::addRow; // Only the same object is deferred once.

  private void addRow() {
    done.add("row");
  }

  private CompletionStage<Void> prepare(UUID id, CompletionStage<Decision> heard) {
    return parts.onDecision(
        id,
        () -> heard,
        decision -> {
          done.add(decision.name());
          DeferredActions.defer(sendRow);
          return completedFuture(null);
        });
  }

  @Test
  void partsOfOneTransactionShareARowButEachAwaitsItsMessage() {
    CompletableFuture<Decision> late = new CompletableFuture<>();
    CompletionStage<Void> first = prepare(transaction, late);
    CompletionStage<Void> unrelated = prepare(UUID.randomUUID(), new CompletableFuture<>());

    assertThat(prepare(transaction, completedFuture(Decision.COMMIT))).isCompleted();
    assertThat(first).isNotDone();
    late.complete(Decision.COMMIT);
    assertThat(first).isCompleted();
    assertThat(unrelated).isNotDone();
    assertThat(done).containsExactly("COMMIT", "COMMIT", "row");
  }

  @Test
  void aPartWithoutADecisionFailsAloneAndIsNotLogged() {
    CompletableFuture<Decision> late = new CompletableFuture<>();
    CompletionStage<Void> first = prepare(transaction, late);

    assertThat(prepare(transaction, failedFuture(new IllegalStateException())))
        .isCompletedExceptionally();
    late.complete(Decision.COMMIT);
    assertThat(first).isCompleted();
    assertThat(done).containsExactly("COMMIT", "row");
  }
}
