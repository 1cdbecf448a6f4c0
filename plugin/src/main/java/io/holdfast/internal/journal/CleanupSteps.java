// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.SnapshotStorage;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotKey;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.SettledReads;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.settings.Section;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of the public {@code Cleanup}, each for one id. The feed may keep the events that
 * actors delete. To <em>purge</em> events is to remove their rows. In a dry run, a step only logs
 * its change. Thread-safe.
 */
public final class CleanupSteps {
  private static final Logger LOG = LoggerFactory.getLogger(CleanupSteps.class);
  private static final long ANY_TIME = Long.MAX_VALUE;

  private final ActorSystem system;
  private final String store;
  private final boolean isDryRun;
  private final SnapshotStorage snapshots;

  public CleanupSteps(ActorSystem system, String store, boolean isDryRun) {
    Section sections = Section.ofStore(system.settings().config(), store);
    this.system = system;
    this.store = store;
    this.isDryRun = isDryRun;
    this.snapshots =
        new SnapshotStorage(
            system, store, SnapshotStoreSettings.of(sections.section("snapshot-store")).patience());
  }

  public CleanupSteps dryRun() {
    return new CleanupSteps(system, store, /* isDryRun= */ true);
  }

  /** Moves a result off the driver's threads, where a blocking callback stalls all requests. */
  public <T> CompletionStage<T> forCaller(CompletionStage<T> result) {
    return Stages.on(system.dispatcher(), result);
  }

  /** Whether the id is a stream of the event store. Reads it without taking it over. */
  public CompletionStage<Boolean> isEventStoreStream(String id) {
    return PartsRequest.ask(system, store)
        .thenApply(parts -> parts.deletions().storage())
        .thenCompose(storage -> isEventStoreStream(storage, id));
  }

  private static CompletionStage<Boolean> isEventStoreStream(CassandraStorage storage, String id) {
    return new SettledReads(storage)
        .read(id)
        .thenApply(one -> new RecoveredStream(one.sequenceNr(), one.deletedTo(), one.properties()))
        .thenCompose(stream -> new Authorship(storage).isEventStoreStream(id, stream));
  }

  public static IllegalArgumentException refusalOfStream(String id) {
    return new IllegalArgumentException(
        "'%s' is a stream of the event store, and Cleanup is for persistent actors. Select their ids by entity type. To delete the stream, call EventStore.deleteStream"
            .formatted(id));
  }

  /** Removes the rows of events, also of those that the feed keeps. */
  public CompletionStage<Void> purgeEvents(String id, long to) {
    boolean isAll = to == Long.MAX_VALUE;
    return asTemporaryOwner(
        id,
        (isAll ? "all events" : "the events up to " + to) + ", also from the feed",
        (deletions, owner) ->
            owner
                .change(id, stream -> purgeUnlessStream(deletions.storage(), id, stream, to))
                .thenCompose(purged ->
                    isAll ? deletions.purgeDeleted(owner, id, ANY_TIME) : completedFuture(null)));
  }

  /** The event store may have begun a stream since the id was checked. */
  private static CompletionStage<Writer.Change> purgeUnlessStream(
      CassandraStorage storage, String id, RecoveredStream stream, long to) {
    return new Authorship(storage)
        .isEventStoreStream(id, stream)
        .thenApply(isStream -> {
          if (isStream) {
            throw refusalOfStream(id);
          }
          return new Writer.Change(to, Optional.empty());
        });
  }

  public CompletionStage<Void> purgeDeletedEvents(String id) {
    return asTemporaryOwner(
        id,
        "the deleted events that the feed keeps",
        (deletions, owner) -> deletions.purgeDeleted(owner, id, ANY_TIME));
  }

  public CompletionStage<Void> deleteSnapshots(String id, long to) {
    return to < 0 // No snapshot has a negative sequence number.
        ? completedFuture(null)
        : unlessDryRun(
            id,
            to == Long.MAX_VALUE ? "all snapshots" : "the snapshots up to " + to,
            () -> snapshots.delete(id, SnapshotCriteria.between(0, to)));
  }

  @SuppressWarnings("deprecation") // only this form needs no revision
  public CompletionStage<Void> deleteState(String id) {
    return unlessDryRun(
        id,
        "the durable state",
        () -> {
          DurableStateUpdateStore<?> states =
              DurableStateStoreRegistry.get(system)
                  .getDurableStateStoreFor(
                      DurableStateUpdateStore.class, store + ".durable-state-store");
          return Stages.on(system.dispatcher(), states.deleteObject(id)).thenAccept(deleted -> {});
        });
  }

  /**
   * Keeps the latest {@code keep} snapshots and those saved after the time. Returns the oldest that
   * remains. It is loaded first, so that nothing is deleted in favour of an unusable one.
   */
  public CompletionStage<Optional<SnapshotMetadata>> deleteOldSnapshots(
      String id, int keep, Instant keepAfter) {
    return CassandraStorage.of(system, store)
        .with(tables -> tables.snapshotLoads().keys(id))
        .thenCompose(keys -> loadLatest(id, oldestToKeep(keys, keep, keepAfter)))
        .thenCompose(oldest -> {
          long keepFrom = oldest.map(SnapshotMetadata::sequenceNr).orElse(0L); // 0 keeps all.
          return deleteSnapshots(id, keepFrom - 1).thenApply(deleted -> oldest);
        });
  }

  private CompletionStage<Optional<SnapshotMetadata>> loadLatest(String id, long to) {
    return snapshots.load(
        id,
        SnapshotCriteria.between(0, to),
        found ->
            completedFuture(
                found.map(
                    row -> SnapshotMetadata.apply(id, row.sequenceNr(), row.timestampMillis()))));
  }

  private static long oldestToKeep(List<SnapshotKey> latestFirst, int keep, Instant keepAfter) {
    long oldest = 0;
    Set<Long> kept = new HashSet<>(); // Several saves at one sequence number count once.
    for (SnapshotKey key : latestFirst) {
      // A row without this time is incomplete, and must not count as a kept snapshot.
      Instant savedAt = key.savedAt();
      if (savedAt != null && (kept.size() < keep || savedAt.isAfter(keepAfter))) {
        oldest = key.sequenceNr();
        kept.add(oldest);
      }
    }
    return oldest;
  }

  /** Has a temporary writer take the stream over, and make the change. */
  private CompletionStage<Void> asTemporaryOwner(
      String id, String what, BiFunction<ActorDeletions, Writer<?>, CompletionStage<Void>> change) {
    return unlessDryRun(
        id,
        what,
        () ->
            PartsRequest.ask(system, store)
                .thenApply(JournalParts::deletions)
                .thenCompose(
                    deletions -> deletions.takeOver(id, owner -> change.apply(deletions, owner))));
  }

  private CompletionStage<Void> unlessDryRun(
      String id, String what, Supplier<CompletionStage<Void>> change) {
    LOG.info(
        "Cleanup of '{}' {} {}", id, isDryRun ? "is a dry run, and would delete" : "deletes", what);
    return isDryRun ? completedFuture(null) : change.get();
  }
}
