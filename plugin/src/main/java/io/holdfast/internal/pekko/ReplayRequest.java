// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.jspecify.annotations.Nullable;

/** A persistent actor's request to recover. Pekko's plugin API does not name the actor. */
public record ReplayRequest(
    String persistenceId, long fromSequenceNr, long toSequenceNr, ActorRef actor) {
  /** Returns {@code null} if the message is something else. */
  public static @Nullable ReplayRequest of(Object message) {
    return message instanceof ReplayMessages replay
        ? new ReplayRequest(
            replay.persistenceId(),
            replay.fromSequenceNr(),
            replay.toSequenceNr(),
            replay.persistentActor())
        : null;
  }
}
