// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.verify.FindingKind;
import io.holdfast.cli.verify.UncommittedPart;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The refusals that keep a repair from losing data, and the saving of the events that it deletes. A
 * refusal is an {@link IllegalArgumentException}.
 *
 * @param force whether the operator has accepted the loss of intact events
 */
record Safeguards(Reads reads, boolean force, Path saveTo, Consumer<String> tell) {
  /** Stops only the run that discovers the loss, so that the table can still be loaded. */
  void requireTransactions() {
    // This join cannot hang, because the requests have a timeout.
    Optional<String> lost =
        reads.keyspace().knownCommit().deriveAfterRestore().toCompletableFuture().join();
    if (lost.isPresent() && !force) {
      throw new IllegalArgumentException("Nothing was repaired, since " + lost.get());
    }
  }

  /** Refuses transactions that only the operator can decide. */
  void requireNoneOpen(LostDecisions decisions, Runnable beforeRefusal) {
    Map<UUID, List<UncommittedPart>> open = decisions.open();
    if (open.isEmpty()) {
      return;
    }
    beforeRefusal.run();
    open.values().forEach(parts -> parts.forEach(part -> tell.accept(part.finding().toString())));
    throw new IllegalArgumentException(
        ("Nothing was repaired, since the table transactions has lost decisions, and no other row shows the outcome of the %s listed above."
                + " Load the table from the backup. If it is lost for good, keep the events of each (true) or give them up (false) with:"
                + " INSERT INTO %s.transactions (transaction_id, committed) VALUES (ID, true) IF NOT EXISTS. Then repeat this command.")
            .formatted(Plural.of(open.size(), "transaction"), reads.keyspace().keyspace()));
  }

  /**
   * The operator has already agreed to lose the last batches that {@code --give-up-events} names.
   */
  void requireNoLoss(RepairReport plan) {
    if (force) {
      return;
    }
    List<Result> unasked =
        plan.results().stream().filter(one -> !(one.mend() instanceof GiveUpEvents)).toList();
    List<StoredEvent> intact =
        Deletion.sum(unasked.stream().map(Result::deletion).toList()).intact();
    if (!intact.isEmpty()) {
      throw new IllegalArgumentException(
          ("Nothing was changed, since the repair would delete %s, such as event %s of '%s'. Check that all tables are from"
                  + " one backup, with their write times. To save these events to files and then delete them, add --force.")
              .formatted(
                  Plural.of(intact.size(), "intact event"),
                  intact.get(0).sequenceNr(),
                  intact.get(0).persistenceId()));
    }
    if (givesUpUnasked(plan)
        && reads.get(keyspace -> keyspace.scanEvents(TokenRange.part(0, 1)).next()).isEmpty()) {
      throw new IllegalArgumentException(
          "Nothing was changed, since the table events is empty. Load it first: after this repair, new events would get their versions. To give them all up, add --force.");
    }
  }

  static boolean givesUpUnasked(RepairReport plan) {
    return plan.results().stream()
        .filter(one -> !(one.mend() instanceof GiveUpEvents))
        .flatMap(one -> one.mend().findings().stream())
        .anyMatch(one -> one.kind() == FindingKind.MISSING_EVENTS);
  }

  void saveIntactEvents(Result planned) {
    List<StoredEvent> intact = planned.deletion().intact();
    if (!intact.isEmpty()) {
      Path file = SavedEvents.save(reads, intact, saveTo);
      tell.accept(
          "Saved %s of '%s' in %s"
              .formatted(Plural.of(intact.size(), "event"), planned.mend().subject(), file));
    }
  }
}
