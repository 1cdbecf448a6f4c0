// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class OrderedOperationsTest {
  private final OrderedOperations operations = new OrderedOperations();
  private final List<CompletableFuture<String>> begun = new ArrayList<>();

  private CompletionStage<String> run(String persistenceId) {
    return operations.run(
        persistenceId,
        () -> {
          CompletableFuture<String> result = new CompletableFuture<>();
          begun.add(result);
          return result;
        });
  }

  @Test
  void anOperationBeginsWhenTheOneBeforeItHasEnded() {
    run("a");
    run("a");
    run("a");
    assertThat(begun).hasSize(1);
    begun.get(0).complete("done");
    assertThat(begun).hasSize(2);
    begun.get(1).completeExceptionally(new IllegalStateException());
    assertThat(begun).hasSize(3);
  }

  @Test
  void otherIdsDoNotWait() {
    run("a");
    run("b");
    assertThat(begun).hasSize(2);
  }

  @Test
  void anExceptionFailsOnlyItsOwnOperation() {
    CompletionStage<String> thrown =
        operations.run(
            "a",
            () -> {
              throw new IllegalStateException();
            });
    assertThat(thrown.toCompletableFuture()).isCompletedExceptionally();
    run("a");
    assertThat(begun).hasSize(1);
  }
}
