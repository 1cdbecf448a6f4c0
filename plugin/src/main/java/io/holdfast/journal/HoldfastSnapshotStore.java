// SPDX-License-Identifier: Apache-2.0
package io.holdfast.journal;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import io.holdfast.internal.journal.MisconfiguredPlugin;
import io.holdfast.internal.journal.SnapshotRequests;
import io.holdfast.internal.pekko.PekkoVersion;
import io.holdfast.internal.pekko.SnapshotRequest;
import io.holdfast.internal.settings.Section;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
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
 * the same sequence number, and an actor's saves and deletions take effect in their order.
 *
 * <p>Snapshots need no fencing: a snapshot is based only on events that its actor has recovered or
 * persisted, and these can no longer change. So the snapshots of two actors at the same sequence
 * number are based on the same events. A rejected event is no exception: the journal fills its
 * sequence number before the actor is told about the rejection.
 */
public final class HoldfastSnapshotStore extends SnapshotStore implements Pekko2Plugin.Snapshots {
  /** Set instead of the requests if the settings are wrong. */
  private @Nullable MisconfiguredPlugin refusal;

  private @Nullable SnapshotRequests requests;

  /**
   * @param config the snapshot store's section of the configuration
   * @param path the path of that section
   */
  public HoldfastSnapshotStore(Config config, String path) {
    try {
      PekkoVersion.check();
      ActorSystem system = context().system();
      String store = Section.storeAround(system.settings().config(), path, config);
      requests =
          new SnapshotRequests(system, store, Section.at(config, path), context().dispatcher());
    } catch (RuntimeException wrong) {
      refusal = new MisconfiguredPlugin(path, wrong);
    }
  }

  private SnapshotRequests requests() {
    return requireNonNull(requests, "the refusal answers all requests");
  }

  /** Loads and saves bypass Pekko's circuit breaker, which also counts a serializer's failures. */
  @Override
  public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
    if (refusal != null) {
      refusal.answer(message, sender(), self());
      return;
    }
    SnapshotRequest request = SnapshotRequest.of(message, sender(), context().system());
    if (request != null) {
      requests().execute(request, self());
    } else {
      super.aroundReceive(receive, message);
    }
  }

  @Override
  public PluginFuture<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return PluginFuture.of(requests().load(persistenceId, criteria));
  }

  @Override
  public PluginFuture<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return PluginFuture.of(requests().save(metadata, snapshot));
  }

  @Override
  public PluginFuture<Void> doDeleteAsync(SnapshotMetadata metadata) {
    // As in Pekko's own stores, a timestamp of 0 means any timestamp.
    boolean any = metadata.timestamp() == 0;
    return doDeleteAsync(
        metadata.persistenceId(),
        new SnapshotSelectionCriteria(
            /* maxSequenceNr= */ metadata.sequenceNr(),
            /* maxTimestamp= */ any ? Long.MAX_VALUE : metadata.timestamp(),
            /* minSequenceNr= */ metadata.sequenceNr(),
            /* minTimestamp= */ any ? Long.MIN_VALUE : metadata.timestamp()));
  }

  @Override
  public PluginFuture<Void> doDeleteAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return PluginFuture.of(
        requests().unlessRefused(sender(), () -> requests().delete(persistenceId, criteria)));
  }
}
