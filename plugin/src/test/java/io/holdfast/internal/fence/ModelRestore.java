// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.search.Model.Violation;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.Seal;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Any state may be restored without its decisions. {@link PartDecisions} must then commit only what
 * was committed, and report damage only if a decision is lost. It must not abort an answered part
 * whose writer has a log, nor a committed one that a seal covers.
 */
record ModelRestore(World world, Bounds bounds, Fault fault) {
  void check() {
    StreamOwnership row = world.storage.ownership();
    if (row == null || world.storage.settled().isEmpty()) {
      return;
    }
    StoredBatch part = world.storage.lastBatch().orElseThrow();
    UUID transaction = part.transaction();
    if (transaction == null || part.entry().lastSequenceNr() <= row.settledTo()) {
      return;
    }
    Decision lost = world.storage.decision(transaction);
    try {
      Decision found =
          PartDecisions.decide(restored(fault), transaction, part).toCompletableFuture().join();
      if (found == Decision.COMMIT && lost != Decision.COMMIT) {
        throw new Violation("a claim after a restore keeps a part that was not committed");
      }
      if (found == Decision.ABORT && lost == Decision.COMMIT && hasWitness(part)) {
        throw new Violation("a claim after a restore clears a committed part");
      }
    } catch (CompletionException failure) {
      if (lost == null || DamageException.in(failure).isEmpty()) {
        throw new Violation("a claim after a restore fails without reason: " + failure);
      }
    }
  }

  private boolean hasWitness(StoredBatch part) {
    Optional<Seal> seal = restored(Fault.NONE).readSeal(part.writer()).toCompletableFuture().join();
    return seal.filter(one -> one.covers(World.STREAM)).isPresent()
        || (part.logPosition() != StoredBatch.UNLOGGED
            && world.transactions.isAnswered(part.entry().lastSequenceNr()));
  }

  private ModelStorage.View restored(Fault planted) {
    ModelStorage.View view =
        world.storage.new View(bounds.writers() + 5, new ArrayList<>()) {
          @Override
          public CompletionStage<Optional<Decision>> readDecision(UUID transaction) {
            return completedFuture(Optional.empty());
          }

          @Override
          public CompletionStage<Decision> decide(UUID transaction, Decision wanted) {
            return completedFuture(wanted);
          }

          @Override
          public CompletionStage<List<LogRow>> readLog(UUID logger, long from, int maxRows) {
            return planted == Fault.LOGGED_PART_ABORTED
                ? completedFuture(List.of())
                : super.readLog(logger, from, maxRows);
          }

          @Override
          public CompletionStage<Optional<Seal>> readSeal(UUID logger) {
            return planted == Fault.SEALED_PART_ABORTED
                ? completedFuture(Optional.empty())
                : super.readSeal(logger);
          }
        };
    view.immediate = true;
    return view;
  }
}
