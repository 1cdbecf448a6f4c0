// SPDX-License-Identifier: Apache-2.0
package io.holdfast.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.typesafe.config.Config;
import io.holdfast.internal.cassandra.SnapshotStorage;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.fitness.SnapshotOrigins;
import io.holdfast.internal.journal.MisconfiguredPlugin;
import io.holdfast.internal.journal.SnapshotSelection;
import io.holdfast.internal.journal.SnapshotStoreSettings;
import io.holdfast.internal.journal.Stopwatch;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.internal.pekko.MessageCases;
import io.holdfast.internal.pekko.PekkoVersion;
import io.holdfast.internal.serialization.ObjectSerialization;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.settings.Section;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * The snapshot store {@code holdfast.snapshot-store}. Public because Pekko creates it by name;
 * configure it, do not call it.
 *
 * <p>A snapshot of any size is visible as a whole or not at all. It replaces all other snapshots at
 * the same sequence number. Snapshots need no fencing: a snapshot is based only on events that its
 * actor has recovered or persisted, and these can no longer change. So the snapshots of two actors
 * at the same sequence number are based on the same events. A rejected event is no exception: the
 * journal fills its sequence number before the actor is told about the rejection.
 */
public final class HoldfastSnapshotStore extends SnapshotStore implements Pekko2Plugin.Snapshots {
  /** Set if the settings are wrong; then the path is the only other field that is set. */
  private @Nullable MisconfiguredPlugin refusal;

  private final String path;
  private SnapshotStorage storage;
  private SnapshotStoreSettings settings;
  private ObjectSerialization objects;
  private Measurements measurements;
  private SnapshotSelection selection;

  /** The snapshot whose save has just failed; see {@link #doDeleteAsync(SnapshotMetadata)}. */
  private @Nullable SnapshotMetadata failed;

  /**
   * @param config the snapshot store's section of the configuration
   * @param path the path of that section
   */
  @SuppressWarnings("NullAway.Init") // see refusal
  public HoldfastSnapshotStore(Config config, String path) {
    this.path = path;
    try {
      initialize(config);
    } catch (RuntimeException wrong) {
      refusal = new MisconfiguredPlugin(path, wrong);
    }
  }

  private void initialize(Config config) {
    PekkoVersion.check();
    ActorSystem system = context().system();
    this.settings = SnapshotStoreSettings.of(Section.at(config, path));
    String store = Section.storeAround(system.settings().config(), path, config);
    this.storage = new SnapshotStorage(system, store, settings.patience());
    this.objects = new ObjectSerialization(context().system());
    this.measurements = Measurements.get(context().system());
    this.selection = new SnapshotSelection(system, store, storage, objects, context().dispatcher());
  }

  @Override
  public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
    if (refusal != null) {
      refusal.answer(message, sender(), self());
      return;
    }
    super.aroundReceive(receive, message);
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return new MessageCases()
        .match(SaveSnapshotFailure.class, failure -> failed = failure.metadata())
        .build()
        .onMessage();
  }

  @Override
  public PluginFuture<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    SnapshotOrigins.of(selection.system()).onLoad(sender(), selection.store());
    return PluginFuture.of(
        Stopwatch.start(measurements, TimedOperation.SNAPSHOT_LOAD)
            .stopAfter(selection.load(PersistenceIds.checked(persistenceId), criteria(criteria))));
  }

  @Override
  public PluginFuture<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return PluginFuture.of(
        Stopwatch.start(measurements, TimedOperation.SNAPSHOT_SAVE)
            .stopAfter(row(metadata, snapshot), this::save));
  }

  private CompletionStage<Void> save(SnapshotRow row) {
    int bytes = row.snapshot().bytes().size();
    return storage
        .save(row, settings.chunkSize())
        .thenAccept(saved -> measurements.add(Quantity.SNAPSHOT_BYTES, bytes));
  }

  private CompletionStage<SnapshotRow> row(SnapshotMetadata metadata, Object snapshot) {
    CompletableFuture<Optional<SerializedObject>> serializedMetadata =
        metadata.metadata().isEmpty()
            ? completedFuture(Optional.empty())
            : objects.serialize(metadata.metadata().get()).thenApply(Optional::of);
    return objects
        .serialize(snapshot)
        .thenCombine(
            serializedMetadata,
            (state, stateMetadata) ->
                checked(
                    new SnapshotRow(
                        PersistenceIds.checked(metadata.persistenceId()),
                        metadata.sequenceNr(),
                        metadata.timestamp(),
                        state,
                        stateMetadata.orElse(null))));
  }

  private SnapshotRow checked(SnapshotRow row) {
    int bytes = row.snapshot().bytes().size();
    if (bytes > settings.maxBytes()) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "the snapshot of '%s' at %d has %,d bytes, above the limit of %,d (%s.max-bytes); keep less in the state, or raise the limit",
              row.persistenceId(),
              row.sequenceNr(),
              bytes,
              settings.maxBytes(),
              path));
    }
    return row;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a deletion by the application may be equal
  public PluginFuture<Void> doDeleteAsync(SnapshotMetadata metadata) {
    if (metadata == failed) {
      // After a failed save, Pekko deletes the possible remains. This store leaves none. But an
      // earlier save may have stored a snapshot at that sequence number, and it may be the only
      // record of deleted events.
      failed = null;
      return PluginFuture.of(completedFuture(null));
    }
    // As in Pekko's own stores, a timestamp of 0 means any timestamp.
    boolean any = metadata.timestamp() == 0;
    return delete(
        metadata.persistenceId(),
        new SnapshotCriteria(
            metadata.sequenceNr(),
            metadata.sequenceNr(),
            any ? Long.MIN_VALUE : metadata.timestamp(),
            any ? Long.MAX_VALUE : metadata.timestamp()));
  }

  @Override
  public PluginFuture<Void> doDeleteAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return delete(PersistenceIds.checked(persistenceId), criteria(criteria));
  }

  private PluginFuture<Void> delete(String persistenceId, SnapshotCriteria criteria) {
    return PluginFuture.of(
        Stopwatch.start(measurements, TimedOperation.SNAPSHOT_DELETION)
            .stopAfter(storage.delete(PersistenceIds.checked(persistenceId), criteria)));
  }

  private static SnapshotCriteria criteria(SnapshotSelectionCriteria criteria) {
    return new SnapshotCriteria(
        criteria.minSequenceNr(),
        criteria.maxSequenceNr(),
        criteria.minTimestamp(),
        criteria.maxTimestamp());
  }
}
