// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.search.Model.Choice;
import io.holdfast.internal.writerlog.LogDeletion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;

/**
 * Some node that deletes rows of the logs, by the code that production runs. All rows are old, and
 * the readers of the model are durable subscriptions.
 */
final class ModelLogDeletion {
  private final ModelStorage storage;
  private final LogDeletion deletion;
  private final ToLongFunction<UUID> needed;
  private int moves;
  private boolean running;

  /**
   * @param needed the first position of a log that readers need
   */
  ModelLogDeletion(ModelStorage storage, Bounds bounds, ToLongFunction<UUID> needed) {
    this.storage = storage;
    this.needed = needed;
    this.moves = bounds.logDeletions();
    ModelStorage.View view = storage.new View(bounds.writers() + 3, new ArrayList<>());
    view.deleting = true;
    this.deletion = new LogDeletion(view);
  }

  void addChoices(List<Choice> choices) {
    if (running) {
      return;
    }
    for (UUID writer : storage.loggers()) {
      long to = needed.applyAsLong(writer);
      long begin = storage.logBegin(writer);
      if (moves > 0 && to > begin) {
        choices.add(
            new Choice(() -> "D moves the beginning of W" + writer, () -> move(writer, to)));
      }
      if (Math.min(begin, to) > storage.firstRow(writer)) {
        choices.add(
            new Choice(
                () -> "D deletes from W" + writer, () -> run(deletion.delete(writer, begin, to))));
      }
    }
  }

  private void move(UUID writer, long to) {
    moves--;
    run(deletion.moveBegin(writer, to, Instant.MAX));
  }

  private void run(CompletionStage<?> step) {
    running = true;
    step.whenComplete((done, failure) -> running = false);
  }

  void describe(StringBuilder text) {
    text.append("|D").append(moves).append(running);
  }
}
