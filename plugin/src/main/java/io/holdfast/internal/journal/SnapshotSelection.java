// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.SnapshotStorage;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.serialization.ObjectSerialization;
import io.holdfast.serialization.SerializationException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the snapshot from which an actor recovers. If its serializer cannot read the latest one, as
 * after a rollback, an older one takes its place, provided that events lead from there to the
 * latest. Thread-safe.
 *
 * @param executor runs the serializers
 */
public record SnapshotSelection(
    ActorSystem system,
    String store,
    SnapshotStorage storage,
    ObjectSerialization objects,
    Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSelection.class);
  private static final int ATTEMPTS = 3;

  private sealed interface Loaded {}

  private record Absent() implements Loaded {}

  private record Usable(SelectedSnapshot snapshot) implements Loaded {}

  private record Unreadable(long sequenceNr, String problem, Throwable cause) implements Loaded {
    SerializationException failure(String why) {
      return new SerializationException(
          "%s. No older snapshot is used, because %s. Mend its serializer. Delete the snapshot only if there is an earlier one with all events after it, or if no events are deleted: otherwise the actor recovers a wrong state"
              .formatted(problem, why),
          cause);
    }
  }

  /** Fails with a {@link SerializationException} if there are snapshots, and none can be used. */
  public CompletionStage<Optional<SelectedSnapshot>> load(
      String persistenceId, SnapshotCriteria criteria) {
    return read(persistenceId, criteria)
        .thenCompose(loaded -> {
          if (loaded instanceof Unreadable latest) {
            SnapshotCriteria below = criteria.below(latest.sequenceNr());
            return older(persistenceId, below, latest, /* attempt= */ 2).thenApply(Optional::of);
          }
          return completedFuture(
              loaded instanceof Usable usable ? Optional.of(usable.snapshot()) : Optional.empty());
        });
  }

  private CompletionStage<SelectedSnapshot> older(
      String persistenceId, SnapshotCriteria criteria, Unreadable latest, int attempt) {
    return read(persistenceId, criteria)
        .thenCompose(loaded -> {
          if (loaded instanceof Usable usable) {
            return fallBack(usable.snapshot(), latest);
          }
          if (!(loaded instanceof Unreadable next)) {
            throw latest.failure("there is no readable one");
          }
          LOG.warn("Looking for an older snapshot: {}", next.problem());
          if (attempt == ATTEMPTS) {
            throw latest.failure("none of the last %s can be read".formatted(ATTEMPTS));
          }
          return older(persistenceId, criteria.below(next.sequenceNr()), latest, attempt + 1);
        });
  }

  private CompletionStage<SelectedSnapshot> fallBack(SelectedSnapshot older, Unreadable latest) {
    long at = older.metadata().sequenceNr();
    return PartsRequest.ask(system, store)
        .thenCompose(parts ->
            parts
                .recoveries()
                .hasEvents(older.metadata().persistenceId(), at + 1, latest.sequenceNr()))
        .thenApply(exist -> {
          if (!exist) {
            throw latest.failure(
                "%s.journal lacks some of the events after the snapshot at %s"
                    .formatted(store, at));
          }
          String problem =
              "%s. The actor recovers from the one at %s".formatted(latest.problem(), at);
          LOG.warn("Using an older snapshot: {}", problem);
          Measurements.get(system).report(Problem.SNAPSHOT_UNREADABLE, problem);
          return older;
        });
  }

  private CompletionStage<Loaded> read(String persistenceId, SnapshotCriteria criteria) {
    return storage.load(
        persistenceId,
        criteria,
        found -> completedFuture(found).thenComposeAsync(this::deserialize, executor));
  }

  private CompletionStage<Loaded> deserialize(Optional<SnapshotRow> found) {
    if (found.isEmpty()) {
      return completedFuture(new Absent());
    }
    SnapshotRow row = found.get();
    SnapshotMetadata plain =
        SnapshotMetadata.apply(row.persistenceId(), row.sequenceNr(), row.timestampMillis());
    return objects
        .metadata(row.metadata(), row.persistenceId(), row.sequenceNr())
        .thenApply(extra -> extra.map(plain::withMetadata).orElse(plain))
        .thenCombine(objects.deserialize(row.snapshot()), SelectedSnapshot::create)
        .handle((snapshot, failure) ->
            failure == null ? new Usable(snapshot) : unreadable(row, Stages.unwrap(failure)));
  }

  private static Unreadable unreadable(SnapshotRow row, Throwable cause) {
    return new Unreadable(
        row.sequenceNr(),
        "the snapshot of '%s' at %s (serializer %s, manifest '%s') cannot be read: %s"
            .formatted(
                row.persistenceId(),
                row.sequenceNr(),
                row.snapshot().serializerId(),
                row.snapshot().manifest(),
                cause),
        cause);
  }
}
