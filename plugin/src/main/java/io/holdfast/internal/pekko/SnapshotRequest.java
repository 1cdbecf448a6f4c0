// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshot;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotFailed;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotResult;
import org.apache.pekko.persistence.SnapshotProtocol.SaveSnapshot;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.OptionConverters;

/** A persistent actor's request to load or to save a snapshot, in Pekko's snapshot protocol. */
public sealed interface SnapshotRequest {
  /** Returns {@code null} if the message is something else. */
  static @Nullable SnapshotRequest of(Object message, ActorRef actor, ActorSystem system) {
    if (message instanceof LoadSnapshot load) {
      if (actor.path().address().hasGlobalScope()) { // This system does not see its permits.
        OpenReplays.of(system).abandon(actor);
      }
      long to = load.toSequenceNr();
      return new Load(load.persistenceId(), load.criteria().limit(to), to, actor);
    }
    return message instanceof SaveSnapshot save
        ? new Save(save.metadata(), save.snapshot(), actor)
        : null;
  }

  /** The criteria end at {@code toSequenceNr}, as the actor's recovery does. */
  record Load(
      String persistenceId, SnapshotSelectionCriteria criteria, long toSequenceNr, ActorRef actor)
      implements SnapshotRequest {
    public void succeed(Optional<SelectedSnapshot> snapshot) {
      actor.tell(
          new LoadSnapshotResult(OptionConverters.toScala(snapshot), toSequenceNr),
          ActorRef.noSender());
    }

    public void fail(Throwable cause) {
      actor.tell(new LoadSnapshotFailed(cause), ActorRef.noSender());
    }
  }

  /** The answers to this request are public messages of Pekko. */
  record Save(SnapshotMetadata metadata, Object state, ActorRef actor) implements SnapshotRequest {}
}
