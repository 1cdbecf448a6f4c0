// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteSnapshotFailure;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.JournalProtocol.DeleteMessagesTo;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessagesFailure;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SnapshotProtocol.DeleteSnapshot;
import org.apache.pekko.persistence.SnapshotProtocol.DeleteSnapshots;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshot;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotFailed;
import org.apache.pekko.persistence.SnapshotProtocol.SaveSnapshot;

/** Answers Pekko's requests to a journal or a snapshot store with a failure. */
public final class FailureReplies {
  private FailureReplies() {}

  /** Ignores all other messages. */
  public static void answer(Object request, Throwable failure, ActorRef sender, ActorRef plugin) {
    WriteRequest write = WriteRequest.of(request, plugin);
    if (write != null) {
      write.fail(failure);
    } else if (request instanceof ReplayRequest replay) {
      replay.fail(failure);
    } else if (request instanceof ReplayMessages replay) {
      replay.persistentActor().tell(new ReplayMessagesFailure(failure), plugin);
    } else if (request instanceof DeleteMessagesTo deletion) {
      deletion
          .persistentActor()
          .tell(new DeleteMessagesFailure(failure, deletion.toSequenceNr()), plugin);
    } else if (request instanceof LoadSnapshot) {
      sender.tell(new LoadSnapshotFailed(failure), plugin);
    } else if (request instanceof SaveSnapshot save) {
      sender.tell(new SaveSnapshotFailure(save.metadata(), failure), plugin);
    } else if (request instanceof DeleteSnapshot deletion) {
      sender.tell(new DeleteSnapshotFailure(deletion.metadata(), failure), plugin);
    } else if (request instanceof DeleteSnapshots deletion) {
      sender.tell(new DeleteSnapshotsFailure(deletion.criteria(), failure), plugin);
    }
  }
}
