// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.search.Model.Violation;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.ArrayList;
import java.util.Map;

/**
 * All writers may die in any state. If the feed then lacks an event that a query shows, the sweep
 * must find the stream. The claim that follows is a recovery by a writer that writes nothing, after
 * which the feed must have all events, as after any recovery.
 */
final class ModelSweep {
  private final ModelStorage storage;
  private final ModelStorage.View view;
  private final Fault fault;

  ModelSweep(ModelStorage storage, Bounds bounds, Fault fault) {
    this.storage = storage;
    this.fault = fault;
    this.view = storage.new View(bounds.writers() + 4, new ArrayList<>());
    view.immediate = true;
  }

  /**
   * @param delivered how many events the feed has
   */
  void check(int delivered) {
    StreamOwnership row = storage.ownership();
    if (row == null) {
      return;
    }
    SettledStream shown = new SettledReads(view).read(World.STREAM).toCompletableFuture().join();
    StoredBatch doubt = shown.inDoubt();
    if (!shown.complete() && (doubt == null || !row.hasEpoch(doubt.entry().epoch()))) {
      throw new Violation("a reader waits for ever, and asks for no claim of " + row);
    }
    if (shown.sequenceNr() <= Math.max(delivered, shown.deletedTo()) || !shown.complete()) {
      return;
    }
    UnloggedTails tails = new UnloggedTails(view);
    long found =
        tails.withoutLogged(Map.of(World.STREAM, row)).toCompletableFuture().join().isEmpty()
            ? 0
            : tails.find(World.STREAM, row).toCompletableFuture().join();
    if (found == 0 || (fault == Fault.SWEEP_STOPS_AT_HEAD && found <= row.head())) {
      throw new Violation(
          "the feed ends at " + delivered + ", and a sweep finds nothing in " + row);
    }
    if (row.owners().stream().map(Owner::writer).noneMatch(storage::isListed)) {
      throw new Violation("the feed ends at " + delivered + ", and no owner is listed of " + row);
    }
  }
}
