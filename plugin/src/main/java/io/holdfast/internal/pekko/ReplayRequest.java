// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.jspecify.annotations.Nullable;

/** A persistent actor's request to recover. Pekko's plugin API does not name the actor. */
public record ReplayRequest(
    String persistenceId, long fromSequenceNr, long toSequenceNr, ActorRef actor) {
  /** A name, because Pekko 1 does not have the class. */
  private static final String OFFER_OF_BATCHES =
      "org.apache.pekko.persistence.JournalProtocol$ReplayMessagesWithBatching";

  /**
   * Whether an actor of Pekko 2 offers to recover in batches of sequence numbers. The protocol lets
   * a journal ignore this offer, and ours does. It paces a replay itself, in pages that are also
   * limited in bytes, and reads the whole range from one state of the stream.
   */
  public static boolean offersBatches(Object message) {
    return message.getClass().getName().equals(OFFER_OF_BATCHES);
  }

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
