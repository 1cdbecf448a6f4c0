// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.OrderedOperations;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.SnapshotStorage;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.fitness.SnapshotOrigins;
import io.holdfast.internal.fitness.SnapshotOrigins.Load;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.internal.pekko.SnapshotRequest;
import io.holdfast.internal.serialization.ObjectSerialization;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.settings.Section;
import io.holdfast.serialization.SerializationException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.serialization.DisabledJavaSerializer;

/**
 * Executes the requests to a snapshot store. Loads and saves pass an {@link OutageBreaker}. A
 * failed save leaves no remains, and deletes nothing: an earlier save may have stored a snapshot at
 * that sequence number, which may be the only record of deleted events. Thread-safe.
 *
 * <p>The saves and deletions of one id take effect in the order of their requests. A classic actor
 * does not wait for an answer, and may save two states at one sequence number.
 */
public final class SnapshotRequests {
  private final String store;
  private final String maxBytesPath;
  private final SnapshotStoreSettings settings;
  private final SnapshotStorage storage;
  private final ObjectSerialization objects;
  private final Measurements measurements;
  private final SnapshotOrigins origins;
  private final SnapshotSelection selection;
  private final OutageBreaker breaker;
  private final OrderedOperations changes = new OrderedOperations();

  /**
   * Throws if a setting is wrong.
   *
   * @param executor runs the deserializers
   */
  public SnapshotRequests(ActorSystem system, String store, Section section, Executor executor) {
    this.store = store;
    this.maxBytesPath = section.pathOf("max-bytes");
    this.settings = SnapshotStoreSettings.of(section);
    this.storage = new SnapshotStorage(system, store, settings.patience());
    this.objects = new ObjectSerialization(system);
    this.measurements = Measurements.get(system);
    this.origins = SnapshotOrigins.of(system);
    this.selection = new SnapshotSelection(system, store, storage, objects, executor);
    this.breaker = new OutageBreaker(section.section("circuit-breaker"), system.scheduler());
  }

  /** Executes a request, and answers it. */
  public void execute(SnapshotRequest request, ActorRef self) {
    if (request instanceof SnapshotRequest.Load load) {
      load(load.persistenceId(), load.criteria())
          .whenComplete((snapshot, failure) -> {
            if (failure == null) {
              boolean isLatest = load.criteria().equals(SnapshotSelectionCriteria.latest());
              origins.onLoad(load.actor(), new Load(store, snapshot.isPresent(), isLatest));
              load.succeed(snapshot);
            } else {
              origins.onLoad(
                  load.actor(), new Load(store, /* isFound= */ false, /* isLatest= */ false));
              load.fail(translate(failure));
            }
          });
    } else if (request instanceof SnapshotRequest.Save save) {
      SnapshotMetadata asked = save.metadata();
      SnapshotMetadata stamped =
          asked.copy(asked.persistenceId(), asked.sequenceNr(), System.currentTimeMillis());
      unlessRefused(save.actor(), () -> save(stamped, save.state()))
          .<Object>thenApply(saved -> new SaveSnapshotSuccess(stamped))
          .exceptionally(failure -> new SaveSnapshotFailure(asked, translate(failure)))
          .thenAccept(answer -> save.actor().tell(answer, self));
    }
  }

  private static Throwable translate(Throwable failure) {
    return ScalaFutures.translate(Stages.unwrap(failure));
  }

  /** Makes a change, unless the actor's events are in another store. */
  public CompletionStage<Void> unlessRefused(
      ActorRef actor, Supplier<CompletionStage<Void>> change) {
    Optional<String> refusal = origins.refusal(actor);
    return refusal.isEmpty()
        ? change.get()
        : CompletableFuture.failedFuture(new IllegalStateException(refusal.get()));
  }

  public CompletionStage<Optional<SelectedSnapshot>> load(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    if (criteria.equals(SnapshotSelectionCriteria.none())) {
      return completedFuture(Optional.empty());
    }
    return breaker.guarded(() ->
        Stopwatch.start(measurements, TimedOperation.SNAPSHOT_LOAD)
            .stopAfter(selection.load(PersistenceIds.checked(persistenceId), criteria(criteria))));
  }

  /**
   * A save takes its turn before its state is serialized. It keeps the turn until storage has
   * answered, even if the breaker has given up: otherwise it could still replace a later save.
   */
  public CompletionStage<Void> save(SnapshotMetadata metadata, Object state) {
    Stopwatch stopwatch = Stopwatch.start(measurements, TimedOperation.SNAPSHOT_SAVE);
    CompletionStage<SnapshotRow> serialized = inTime(row(metadata, state));
    CompletableFuture<SnapshotRow> admitted = new CompletableFuture<>();
    CompletionStage<Void> stored =
        inOrder(metadata.persistenceId(), () -> admitted.thenCompose(this::store));
    return stopwatch
        .stopAfter(
            serialized,
            row ->
                breaker.guarded(() -> {
                  admitted.complete(row);
                  return stored;
                }))
        .whenComplete((done, failure) -> admitted.cancel(false)); // Ends a turn that is not used.
  }

  private CompletionStage<Void> store(SnapshotRow row) {
    int bytes = row.snapshot().bytes().size();
    return storage
        .save(row, settings.chunkSize())
        .thenAccept(saved -> measurements.add(Quantity.SNAPSHOT_BYTES, bytes));
  }

  /** Changes threads after each change, so that many that fail at once need no deep stack. */
  private CompletionStage<Void> inOrder(
      String persistenceId, Supplier<CompletionStage<Void>> change) {
    return changes.run(
        persistenceId, () -> change.get().whenCompleteAsync((_, _) -> {}, SharedThreads.workers()));
  }

  /** An asynchronous serializer that never answers must not hold up the id's later changes. */
  private CompletionStage<SnapshotRow> inTime(CompletionStage<SnapshotRow> row) {
    return Stages.within(
        settings.patience(),
        row.toCompletableFuture(),
        late ->
            new SerializationException(
                "a snapshot's serializer has not answered for %s s, three quarters of circuit-breaker.call-timeout"
                    .formatted(settings.patience().toSeconds()),
                late));
  }

  private CompletionStage<SnapshotRow> row(SnapshotMetadata metadata, Object state) {
    CompletableFuture<Optional<SerializedObject>> serializedMetadata =
        metadata.metadata().isEmpty()
            ? completedFuture(Optional.empty())
            : objects.serialize(metadata.metadata().get()).thenApply(Optional::of);
    return Stages.translated(objects.serialize(state), cause -> named(metadata, state, cause))
        .thenCombine(
            serializedMetadata,
            (serialized, stateMetadata) ->
                checked(
                    new SnapshotRow(
                        PersistenceIds.checked(metadata.persistenceId()),
                        metadata.sequenceNr(),
                        metadata.timestamp(),
                        serialized,
                        stateMetadata.orElse(null))));
  }

  /** Pekko's refusal of Java serialization does not say which class has no other serializer. */
  private static Throwable named(SnapshotMetadata metadata, Object state, Throwable cause) {
    return cause instanceof DisabledJavaSerializer.JavaSerializationException
        ? new SerializationException(
            "the snapshot of '%s' at %s has the class %s, which has no serializer. Add it to pekko.actor.serialization-bindings"
                .formatted(
                    metadata.persistenceId(), metadata.sequenceNr(), state.getClass().getName()),
            cause)
        : cause;
  }

  private SnapshotRow checked(SnapshotRow row) {
    int bytes = row.snapshot().bytes().size();
    if (bytes > settings.maxBytes()) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "the snapshot of '%s' at %d has %,d bytes, above the limit of %,d (%s); keep less in the state, or raise the limit",
              row.persistenceId(),
              row.sequenceNr(),
              bytes,
              settings.maxBytes(),
              maxBytesPath));
    }
    return row;
  }

  public CompletionStage<Void> delete(String persistenceId, SnapshotSelectionCriteria criteria) {
    PersistenceIds.check(persistenceId);
    return Stopwatch.start(measurements, TimedOperation.SNAPSHOT_DELETION)
        .stopAfter(inOrder(persistenceId, () -> storage.delete(persistenceId, criteria(criteria))));
  }

  private static SnapshotCriteria criteria(SnapshotSelectionCriteria criteria) {
    return new SnapshotCriteria(
        criteria.minSequenceNr(),
        criteria.maxSequenceNr(),
        criteria.minTimestamp(),
        criteria.maxTimestamp());
  }
}
