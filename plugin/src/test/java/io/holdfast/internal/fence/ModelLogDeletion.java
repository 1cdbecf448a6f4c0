// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.search.Model.Choice;
import io.holdfast.internal.writerlog.LogDeletion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Some node that deletes rows of the logs, by the code that production runs. All rows are old, and
 * the readers of the model are durable subscriptions.
 */
final class ModelLogDeletion {
  private final ModelStorage storage;
  private final LogDeletion deletion;
  private final ModelFeedReader readers;
  private final boolean hasNewcomer;
  private int moves;
  private boolean running;

  ModelLogDeletion(ModelStorage storage, Bounds bounds, ModelFeedReader readers) {
    this.storage = storage;
    this.readers = readers;
    this.hasNewcomer = bounds.newcomer();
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
      long begin = storage.logBegin(writer);
      NavigableSet<Long> needed = readers.needed(writer);
      for (long to : moves > 0 ? needed.tailSet(begin, false) : Set.<Long>of()) {
        choices.add(
            new Choice(
                () -> "D moves the beginning of W" + writer + " up to " + to,
                () -> move(writer, to)));
      }
      long to = needed.last();
      if (Math.min(begin, to) > storage.firstRow(writer)) {
        choices.add(new Choice(() -> "D deletes from W" + writer, () -> delete(writer, begin, to)));
      }
    }
  }

  /** A move that has nothing to store is not counted, and so leads to no further state. */
  private void move(UUID writer, long to) {
    run(
        deletion
            .moveBegin(writer, to, Instant.MAX)
            .thenAccept(begin -> readers.assumeReached(writer, Math.min(to, begin.position()))));
    if (running) {
      moves--;
    }
  }

  /** Only a newcomer can come to need more rows. Without one, a slow deletion is a later one. */
  private void delete(UUID writer, long begin, long to) {
    run(deletion.delete(writer, begin, to));
    if (!hasNewcomer) {
      storage.answerLastRequest();
    }
  }

  private void run(CompletionStage<?> step) {
    running = true;
    step.whenComplete((done, failure) -> running = false);
  }

  void describe(StringBuilder text) {
    text.append("|D").append(moves).append(running);
  }
}
