// SPDX-License-Identifier: Apache-2.0
package io.holdfast.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.journal.CleanupSteps;
import io.holdfast.internal.settings.Section;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.persistence.SnapshotMetadata;

/**
 * Deletes the events, snapshots and durable states of persistent actors without starting them.
 * Immutable and thread-safe.
 *
 * <p>Stop the actors first. An operation on events takes the id over, so the next write of a
 * running actor fails; but that actor could still save a snapshot. Sequence numbers and revisions
 * are never used again, and the id stays listed.
 *
 * <p>A cleanup purges events: they also leave the feed, so a reader that is behind misses them.
 *
 * <p>If {@code deleteAll}, {@code deleteAllEvents} or {@code deleteEventsTo} gets the id of one of
 * the event store's streams, its stage fails with an {@link IllegalArgumentException}, and nothing
 * is deleted.
 *
 * <p>The ids of a list are handled in order, up to the first failure. A stage fails with a {@link
 * JournalException} that names the id; part of the work may already be done, and a retry completes
 * it. Invalid arguments throw an {@link IllegalArgumentException} before anything is deleted.
 */
public final class Cleanup {
  private final CleanupSteps steps;

  /** The cleanup of the store {@code holdfast}. */
  public Cleanup(ClassicActorSystemProvider system) {
    this(system, Section.DEFAULT_STORE);
  }

  /** The cleanup of the store whose sections are at this path of the configuration. */
  public Cleanup(ClassicActorSystemProvider system, String store) {
    this(new CleanupSteps(system.classicSystem(), store, false));
  }

  private Cleanup(CleanupSteps steps) {
    this.steps = steps;
  }

  /** A cleanup that changes nothing, and logs what it would delete at level INFO. */
  public Cleanup dryRun() {
    return new Cleanup(steps.dryRun());
  }

  /**
   * Deletes the events (including those that the feed keeps), the snapshots and the durable state.
   */
  public CompletionStage<Done> deleteAll(String persistenceId) {
    return deleteAll(List.of(persistenceId));
  }

  /** Runs {@link #deleteAll(String)} for each id. */
  public CompletionStage<Done> deleteAll(List<String> persistenceIds) {
    return forEachActor(
        persistenceIds,
        id ->
            steps
                .purgeEvents(id, Long.MAX_VALUE)
                .thenCompose(done -> steps.deleteSnapshots(id, Long.MAX_VALUE))
                .thenCompose(done -> steps.deleteState(id)));
  }

  /** Deletes all events. */
  public CompletionStage<Done> deleteAllEvents(String persistenceId) {
    return deleteAllEvents(List.of(persistenceId));
  }

  /** Runs {@link #deleteAllEvents(String)} for each id. */
  public CompletionStage<Done> deleteAllEvents(List<String> persistenceIds) {
    return deleteEventsTo(persistenceIds, Long.MAX_VALUE);
  }

  /** Deletes the events up to a sequence number, inclusive. */
  public CompletionStage<Done> deleteEventsTo(String persistenceId, long toSequenceNr) {
    return deleteEventsTo(List.of(persistenceId), toSequenceNr);
  }

  /** Runs {@link #deleteEventsTo(String, long)} for each id. */
  public CompletionStage<Done> deleteEventsTo(List<String> persistenceIds, long toSequenceNr) {
    checkAtLeast("toSequenceNr", toSequenceNr, 0);
    return forEachActor(persistenceIds, id -> steps.purgeEvents(id, toSequenceNr));
  }

  /** Purges the deleted events that the feed keeps: removes their rows. It erases no subject. */
  public CompletionStage<Done> eraseDeletedEvents(String persistenceId) {
    return eraseDeletedEvents(List.of(persistenceId));
  }

  /** Runs {@link #eraseDeletedEvents(String)} for each id. */
  public CompletionStage<Done> eraseDeletedEvents(List<String> persistenceIds) {
    return forEach(persistenceIds, steps::purgeDeletedEvents);
  }

  /** Deletes all snapshots, even if the events before them are deleted. */
  public CompletionStage<Done> deleteAllSnapshots(String persistenceId) {
    return deleteAllSnapshots(List.of(persistenceId));
  }

  /** Runs {@link #deleteAllSnapshots(String)} for each id. */
  public CompletionStage<Done> deleteAllSnapshots(List<String> persistenceIds) {
    return forEach(persistenceIds, id -> steps.deleteSnapshots(id, Long.MAX_VALUE));
  }

  /** Deletes the durable state, whatever its revision is. */
  public CompletionStage<Done> deleteState(String persistenceId) {
    return deleteState(List.of(persistenceId));
  }

  /** Runs {@link #deleteState(String)} for each id. */
  public CompletionStage<Done> deleteState(List<String> persistenceIds) {
    return forEach(persistenceIds, steps::deleteState);
  }

  /**
   * Deletes all but the latest snapshots, and the events up to the oldest one that remains. Does
   * nothing if there is no snapshot.
   */
  public CompletionStage<Done> cleanupBeforeSnapshot(String persistenceId, int snapshotsToKeep) {
    return cleanupBeforeSnapshot(List.of(persistenceId), snapshotsToKeep);
  }

  /** Runs {@link #cleanupBeforeSnapshot(String, int)} for each id. */
  public CompletionStage<Done> cleanupBeforeSnapshot(
      List<String> persistenceIds, int snapshotsToKeep) {
    return cleanupBeforeSnapshot(persistenceIds, snapshotsToKeep, Long.MAX_VALUE);
  }

  /** Also keeps the snapshots that were saved after a time, in milliseconds since 1970. */
  public CompletionStage<Done> cleanupBeforeSnapshot(
      String persistenceId, int snapshotsToKeep, long keepAfterMillis) {
    return cleanupBeforeSnapshot(List.of(persistenceId), snapshotsToKeep, keepAfterMillis);
  }

  /** Runs {@link #cleanupBeforeSnapshot(String, int, long)} for each id. */
  public CompletionStage<Done> cleanupBeforeSnapshot(
      List<String> persistenceIds, int snapshotsToKeep, long keepAfterMillis) {
    checkAtLeast("snapshotsToKeep", snapshotsToKeep, 1);
    return forEach(
        persistenceIds,
        id ->
            steps
                .deleteOldSnapshots(id, snapshotsToKeep, Instant.ofEpochMilli(keepAfterMillis))
                .thenCompose(oldest ->
                    oldest.isEmpty()
                        ? completedFuture(null)
                        : steps.purgeEvents(id, oldest.get().sequenceNr())));
  }

  /** Deletes all but the latest snapshots, and no events. Returns the oldest one that remains. */
  public CompletionStage<Optional<SnapshotMetadata>> deleteBeforeSnapshot(
      String persistenceId, int snapshotsToKeep) {
    return deleteBeforeSnapshot(persistenceId, snapshotsToKeep, Long.MAX_VALUE);
  }

  /** Also keeps the snapshots that were saved after a time, in milliseconds since 1970. */
  public CompletionStage<Optional<SnapshotMetadata>> deleteBeforeSnapshot(
      String persistenceId, int snapshotsToKeep, long keepAfterMillis) {
    checkAtLeast("snapshotsToKeep", snapshotsToKeep, 1);
    return run(
        PersistenceIds.checked(persistenceId),
        id -> steps.deleteOldSnapshots(id, snapshotsToKeep, Instant.ofEpochMilli(keepAfterMillis)));
  }

  private static void checkAtLeast(String name, long value, long least) {
    if (value < least) {
      throw new IllegalArgumentException(
          "%s = %s: must be %s or above".formatted(name, value, least));
    }
  }

  /** Checks all ids before the first step. */
  private CompletionStage<Done> forEachActor(
      List<String> persistenceIds, Function<String, CompletionStage<Void>> step) {
    List<String> ids = List.copyOf(persistenceIds);
    ids.forEach(PersistenceIds::check);
    return Stages.unwrapped(
        Stages.oneByOne(ids, this::requireActor).thenCompose(checked -> forEach(ids, step)));
  }

  private CompletionStage<Void> requireActor(String id) {
    return run(id, steps::isEventStoreStream)
        .thenAccept(isStream -> {
          if (isStream) {
            throw CleanupSteps.refusalOfStream(id);
          }
        });
  }

  private CompletionStage<Done> forEach(
      List<String> persistenceIds, Function<String, CompletionStage<Void>> step) {
    persistenceIds.forEach(PersistenceIds::check);
    CompletionStage<Void> all = Stages.oneByOne(persistenceIds, id -> run(id, step));
    return Stages.unwrapped(all.thenApply(done -> Done.getInstance()));
  }

  private <T> CompletionStage<T> run(String id, Function<String, CompletionStage<T>> step) {
    return Stages.translated(
        steps.forCaller(completedFuture(id).thenCompose(step)),
        failure ->
            new JournalException(
                "the cleanup has stopped at '%s', and may be done in part; a retry completes it: %s"
                    .formatted(id, failure.getMessage()),
                JournalException.Outcome.UNKNOWN,
                failure));
  }
}
