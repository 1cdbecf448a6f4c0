// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.fence.ModelEvents.Part;
import io.holdfast.internal.fence.ModelEvents.Row;
import io.holdfast.internal.search.Model.Violation;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.StoredBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An acknowledged last batch may lose data in any state. Then no reader may end before it without
 * reporting damage, and a claim must fail. No other claim may report damage.
 */
final class ModelDamage {
  private final World world;
  private final ModelStorage.View view;

  ModelDamage(World world, Bounds bounds) {
    this.world = world;
    this.view = world.storage.new View(bounds.writers() + 5, new ArrayList<>());
    view.immediate = true;
  }

  /** For the writers of the search, which never meet damage. */
  static WriterListener falseAlarms(World world) {
    return new WriterListener() {
      @Override
      public void claimed(
          String persistenceId, StreamOwnership previous, long nanos, @Nullable Throwable failure) {
        DamageException.in(failure)
            .ifPresent(damage -> world.violate("a claim takes an intact stream for damaged"));
      }
    };
  }

  void check() {
    StreamOwnership row = world.storage.ownership();
    long end = world.acknowledged();
    if (row == null
        || end <= Math.max(row.head(), row.deletedTo())
        || view.readTail(World.STREAM, row.head(), row.deletedTo())
                .toCompletableFuture()
                .join()
                .sequenceNr()
            != end) {
      return;
    }
    List<Row> batch =
        world.storage.history().stream().filter(one -> one.batchLast() == end).toList();
    world.storage.without(batch, Part.CONTENT, this::checkNoticed);
    // Until a committed part is logged, only its headers name its transaction.
    StoredBatch last = view.readBatch(World.STREAM, end).toCompletableFuture().join().orElseThrow();
    if (last.transaction() == null
        || new LogSearch(view)
            .find(last)
            .toCompletableFuture()
            .join()
            .filter(LogSearch.Found::isAcknowledged)
            .isPresent()) {
      world.storage.without(batch, Part.HEADER, this::checkNoticed);
    }
    if (batch.size() > 1) {
      for (Row one : batch) {
        for (Part part : Part.values()) {
          world.storage.without(List.of(one), part, this::checkNoticed);
        }
      }
    }
  }

  private void checkNoticed() {
    SettledStream shown = new SettledReads(view).read(World.STREAM).toCompletableFuture().join();
    Writer<String> claimer =
        new Writer<>(
            new UUID(98, 0),
            view,
            world.clock(0, () -> Duration.ZERO, view::pause),
            new WriterSettings(1, 1, 10, 0),
            WriterListener.NONE);
    if (!claimer
        .recover(World.STREAM)
        .handle((claimed, failure) -> DamageException.in(failure).isPresent())
        .toCompletableFuture()
        .getNow(false)) {
      throw new Violation("a claim clears an acknowledged batch that is damaged");
    }
    if (shown.sequenceNr() < world.acknowledged()
        && (shown.complete() || shown.suspectedLoss() == null)) {
      throw new Violation("a reader ends before an acknowledged batch that is damaged");
    }
  }
}
