// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal.states;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.OrderedOperations;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.DurableStateStorage;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.states.DurableStateRow;
import io.holdfast.internal.cassandra.table.PersistenceIdPages;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.feed.offset.SliceRanges;
import io.holdfast.internal.feed.states.StateFilter;
import io.holdfast.internal.journal.ScalaFutures;
import io.holdfast.internal.journal.StateWrite;
import io.holdfast.internal.journal.Stopwatch;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.internal.pekko.PluginActors;
import io.holdfast.internal.serialization.ObjectSerialization;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.serialization.Utf8Strings;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.journal.StaleRevisionException;
import io.holdfast.serialization.SerializationException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.exception.DurableStateException;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable states of one store. {@code HoldfastDurableStateStoreProvider} says how its stages
 * fail. Thread-safe.
 *
 * <p>Operations on the same id run one after the other. Pekko 1.x needs this: an actor that deletes
 * its state does not wait for the answer, so its next state may come while the deletion is in
 * progress.
 */
public final class DurableStates
    implements DurableStateUpdateStore<Object>,
        DurableStateStorePagedPersistenceIdsQuery<Object>,
        DurableStateStoreQuery<Object>,
        DurableStateStoreBySliceQuery<Object> {
  private static final Logger LOG = LoggerFactory.getLogger(DurableStates.class);

  private final ActorSystem system;
  private final String path; // Of this store's section in the configuration.
  private final String journalPath;
  private final DurableStateStoreSettings settings;
  private final DurableStateStorage storage;
  private final ObjectSerialization objects;
  private final StateChanges changes;
  private final Measurements measurements;
  private final Clocks clocks = Clocks.system();
  private final OrderedOperations operations = new OrderedOperations();

  public DurableStates(ActorSystem system, String path, DurableStateStoreSettings settings) {
    String store = Section.storeAround(system.settings().config(), path);
    this.system = system;
    this.path = path;
    this.journalPath = store + ".journal";
    this.settings = settings;
    this.storage = new DurableStateStorage(system, store);
    this.objects = new ObjectSerialization(system);
    this.changes = new StateChanges(system, store, this::value);
    this.measurements = Measurements.get(system);
  }

  private static <T> CompletionStage<T> withPublicFailures(CompletionStage<T> stage) {
    return Stages.translated(stage, ScalaFutures::translate);
  }

  @Override
  public CompletionStage<GetObjectResult<Object>> getObject(String persistenceId) {
    return withPublicFailures(operations.run(persistenceId, () -> load(persistenceId)));
  }

  private CompletionStage<GetObjectResult<Object>> load(String persistenceId) {
    PersistenceIds.check(persistenceId);
    return Stopwatch.start(measurements, TimedOperation.STATE_LOAD)
        .stopAfter(readLatest(persistenceId).thenComposeAsync(this::toResult, system.dispatcher()));
  }

  private CompletionStage<GetObjectResult<Object>> toResult(DurableStateRow row) {
    return value(row).thenApply(value -> new GetObjectResult<>(value, row.revision()));
  }

  /** Also completes a write that was cut off. The patience limits the wait for memory. */
  private CompletionStage<DurableStateRow> readLatest(String persistenceId) {
    return storage.recover(persistenceId, Use.byNode(settings.patience()));
  }

  /** The deserialized state; empty if there is none. */
  private CompletionStage<Optional<Object>> value(DurableStateRow row) {
    SerializedObject state = row.state();
    if (state == null) {
      return completedFuture(Optional.empty());
    }
    return objects
        .deserialize(state)
        .handle((value, failure) -> {
          if (failure == null) {
            return Optional.ofNullable(value);
          }
          Throwable cause = Stages.unwrap(failure);
          throw new SerializationException(
              "the state of '%s' at revision %s (serializer %s, manifest '%s') cannot be read: %s. Mend its serializer; or delete the state, and the actor begins with its empty state"
                  .formatted(
                      row.persistenceId(),
                      row.revision(),
                      state.serializerId(),
                      state.manifest(),
                      cause),
              cause);
        });
  }

  @Override
  public CompletionStage<Done> upsertObject(
      String persistenceId, long revision, Object value, String tag) {
    // On the caller's thread, because the caller may change the object later.
    CompletableFuture<SerializedObject> state = objects.serialize(value);
    LongFunction<DurableStateException> conflict =
        latest -> new StaleRevisionException(persistenceId, revision, latest);
    Supplier<CompletionStage<Done>> upsert =
        () -> write(state.thenApply(bytes -> row(persistenceId, revision, tag, bytes)), conflict);
    return withPublicFailures(operations.run(persistenceId, upsert));
  }

  private DurableStateRow row(
      String persistenceId, long revision, String tag, @Nullable SerializedObject state) {
    if (revision < 1) {
      throw new IllegalArgumentException(
          "revision %s of the state of '%s': the first revision is 1"
              .formatted(revision, persistenceId));
    }
    int bytes = state == null ? 0 : state.bytes().size();
    if (bytes > settings.maxBytes()) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "the state of '%s' at revision %d has %,d bytes, above the limit of %,d (%s.max-bytes); keep less in the state, or raise the limit",
              persistenceId,
              revision,
              bytes,
              settings.maxBytes(),
              path));
    }
    return new DurableStateRow(
        PersistenceIds.checked(persistenceId),
        revision,
        clocks.wall().instant(),
        Utf8Strings.checked("the tag", tag),
        state);
  }

  /** Stores the row if it follows the latest revision; else fails with {@code conflict(latest)}. */
  private CompletionStage<Done> write(
      CompletionStage<DurableStateRow> row, LongFunction<DurableStateException> conflict) {
    return Stopwatch.start(measurements, TimedOperation.STATE_WRITE)
        .stopAfter(
            row, // If this stage fails, nothing is written, and the metrics count a rejection.
            checked ->
                storage
                    .write(checked, settings.writeTimeout(), this::writeThroughJournal)
                    .thenApply(latest -> failOnConflict(latest, conflict)));
  }

  /**
   * Has the journal's writer log a write for the feed, and run it. A journal that has ended never
   * answers, so there is a timeout.
   *
   * @return empty if the state is stored; after a conflict, the latest revision
   */
  private CompletionStage<OptionalLong> writeThroughJournal(
      LogEntry entry, Supplier<CompletionStage<OptionalLong>> storeRow) {
    CompletableFuture<OptionalLong> result = new CompletableFuture<>();
    PluginActors.journal(system, journalPath)
        .tell(new StateWrite(entry, storeRow, result), ActorRef.noSender());
    clocks.onTimeout(
        result,
        settings.writeTimeout().multipliedBy(2),
        () ->
            result.completeExceptionally(
                new StorageException(
                    "revision %s of the state of '%s': %s has not answered"
                        .formatted(entry.firstSequenceNr(), entry.persistenceId(), journalPath),
                    Effect.UNKNOWN)));
    return result;
  }

  private static Done failOnConflict(
      OptionalLong latest, LongFunction<DurableStateException> conflict) {
    if (latest.isPresent()) {
      throw conflict.apply(latest.getAsLong());
    }
    return Done.getInstance();
  }

  /** Deletes the latest state, whatever its revision is. */
  @Override
  @SuppressWarnings("deprecation") // the interface has it
  public CompletionStage<Done> deleteObject(String persistenceId) {
    return withPublicFailures(operations.run(persistenceId, () -> deleteLatest(persistenceId)));
  }

  private CompletionStage<Done> deleteLatest(String persistenceId) {
    PersistenceIds.check(persistenceId);
    return readLatest(persistenceId)
        .thenCompose(row ->
            row.state() == null
                ? completedFuture(Done.getInstance())
                : delete(persistenceId, row.revision() + 1))
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof DeleteRevisionException
                ? deleteLatest(persistenceId) // Another revision was stored since the read.
                : CompletableFuture.failedFuture(failure));
  }

  @Override
  public CompletionStage<Done> deleteObject(String persistenceId, long revision) {
    return withPublicFailures(
        operations
            .run(persistenceId, () -> delete(persistenceId, revision))
            .whenComplete((done, failure) -> logFailedDeletion(persistenceId, failure)));
  }

  /** Pekko 1.x does not tell the actor, which then takes its state for deleted. */
  private static void logFailedDeletion(String persistenceId, @Nullable Throwable failure) {
    if (failure != null) {
      LOG.warn(
          "The deletion of the state of '{}' has failed: {}",
          persistenceId,
          Stages.unwrap(failure).getMessage());
    }
  }

  private CompletionStage<Done> delete(String persistenceId, long revision) {
    return write(
        completedFuture(row(persistenceId, revision, /* tag= */ "", /* state= */ null)),
        latest ->
            new DeleteRevisionException(
                "the state of '%s' is not deleted with revision %s: the latest revision is %s, so the next one is %s. Another actor with this id may have stored it"
                    .formatted(persistenceId, revision, latest, latest + 1)));
  }

  /**
   * A page of the ids. The pages include each state that was acknowledged before the source ran. An
   * id remains when its state is deleted. The order has no meaning, but is always the same.
   *
   * @param afterId the last id of the previous page; empty for the first page
   * @param limit the maximum number of ids, from 0
   */
  @Override
  public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
    if (limit < 0) {
      throw new IllegalArgumentException(
          String.format(Locale.ROOT, "limit = %,d: must be 0 or above", limit));
    }
    requireNonNull(afterId, "afterId").ifPresent(PersistenceIds::check);
    return Source.lazyCompletionStageSource(
            () -> storage.readIds(afterId).thenApply(PersistenceIdPages::ids))
        .filter(id -> !afterId.equals(Optional.of(id))) // readIds includes the id that it is given
        .take(limit)
        .mapError(Throwable.class, failure -> ScalaFutures.translate(Stages.unwrap(failure)))
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> currentChanges(String tag, Offset offset) {
    return changes.current(StateFilter.tagged(tag), offset);
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> changes(String tag, Offset offset) {
    return changes.live(StateFilter.tagged(tag), offset);
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> currentChangesBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return changes.current(StateFilter.slices(entityType, minSlice, maxSlice), offset);
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> changesBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return changes.live(StateFilter.slices(entityType, minSlice, maxSlice), offset);
  }

  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return FeedFilter.sliceOf(persistenceId);
  }

  @Override
  public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
    return SliceRanges.of(numberOfRanges);
  }
}
