// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fitness.SnapshotOrigins;
import io.holdfast.internal.fitness.SnapshotOrigins.Load;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.pekko.ReplayRequest;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Refuses a recovery whose snapshot and events do not add up to the actor's state. Thread-safe.
 *
 * @param store the journal's store
 */
record SnapshotChecks(
    String store,
    CassandraStorage storage,
    RecoverySettings settings,
    SnapshotOrigins origins,
    Measurements measurements) {

  /**
   * Returns the actor's load of a snapshot, if it is known. Throws if that has found a snapshot of
   * another store, where the id may be another actor's. An actor that has found none may recover,
   * but must not change that other actor's snapshots.
   */
  Optional<Load> checkOrigin(ReplayRequest request) {
    Optional<Load> known = origins.takeLoad(request.actor());
    Load load = known.orElse(null);
    if (load == null
        || load.store().equals(store)
        || settings.acceptedStores().contains(load.store())) {
      return known;
    }
    String problem =
        ("persistent actor '%1$s' has its events in store '%2$s', but its snapshots in store '%3$s', where this id may be another actor's."
                + " Return \"%2$s.snapshot-store\" from its snapshotPluginId(), unless it has deleted events: their state is only in its snapshots."
                + " If the stores share no ids, you can instead add \"%3$s\" to %4$s")
            .formatted(request.persistenceId(), store, load.store(), settings.acceptedStoresPath());
    origins.refuseChanges(request.actor(), problem);
    if (load.isFound()) {
      measurements.report(Problem.STORES_DIFFER, problem);
      throw new IllegalStateException(problem);
    }
    return known;
  }

  /**
   * Fails if a replay would skip deleted events, and the actor has a snapshot, loaded or not. Pekko
   * lets an actor without any snapshot recover from its remaining events.
   *
   * @param from the first event that the actor needs
   */
  CompletionStage<Void> checkDeleted(String id, long from, long deletedTo, Optional<Load> load) {
    long coveredTo = Math.max(0, from - 1);
    if (coveredTo >= deletedTo) {
      return completedFuture(null);
    }
    boolean hasLoaded = coveredTo > 0 || load.filter(Load::isFound).isPresent();
    Optional<Load> own = load.filter(one -> one.store().equals(store));
    CompletionStage<Long> skipped =
        own.isEmpty()
            ? completedFuture(0L)
            : storage.with(tables -> tables.snapshotLoads().highestAfter(id, coveredTo));
    return skipped.thenAccept(newer -> {
      // Until the stream was claimed, an actor on another node could save and delete.
      if (newer > 0 && own.filter(Load::isLatest).isPresent()) {
        throw deletedMeanwhile(id, deletedTo);
      }
      if ((hasLoaded || newer > 0) && !settings.acceptsDeletedEvents(id)) {
        throw gap(id, coveredTo, deletedTo, newer);
      }
    });
  }

  static StorageException deletedMeanwhile(String id, long deletedTo) {
    return new StorageException(
        "the events of '%s' were deleted up to %s while its actor recovered, so its state would lack some. Start the actor again; it then loads the latest snapshot"
            .formatted(id, deletedTo),
        StorageException.Effect.NONE);
  }

  private IllegalStateException gap(String id, long coveredTo, long deletedTo, long newer) {
    String remedy =
        newer >= deletedTo
            ? "Let it load its snapshot at %s".formatted(newer)
            : "After a restore, stop the nodes, and load the tables snapshots and snapshot_chunks from a later backup. For a fresh start, call Cleanup.deleteAllSnapshots";
    return new IllegalStateException(
        "actor '%s' needs its events from %s on, but they are deleted up to %s, so its state would lack them. %s. To recover without these events, add the id to %s"
            .formatted(id, coveredTo + 1, deletedTo, remedy, settings.acceptedIdsPath()));
  }
}
