// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.internal.journal.OwnerRequest;
import io.holdfast.internal.memory.SizeBound;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Saves readers a round trip. While a stream's actor confirms its version with the journal, this
 * class sends the probable answer, a <em>preview</em>, to the waiting {@link SizedQuery queries}.
 * Their callers start to read the events at once. They use those events only if the final answer
 * says that the preview was <em>settled</em>: no takeover could remove its events any more. One
 * instance serves one journal request. Thread-safe.
 */
record Previews(List<Receiver> receivers) implements OwnerRequest.PreviewListener {
  /** A query that wants a preview. */
  static final class Receiver {
    private final ActorRef<SizedQuery.Answer> previewTo;
    private volatile boolean isSettled;

    Receiver(ActorRef<SizedQuery.Answer> previewTo) {
      this.previewTo = previewTo;
    }

    boolean isSettled() {
      return isSettled;
    }
  }

  /**
   * Sends a preview of acknowledged events. Those are settled even if the stream was taken over.
   */
  void showAcknowledged(StreamReply.Info info, SizeBound sizes) {
    confirm();
    send(info, sizes);
  }

  @Override
  public void show(OwnerAnswer.State probable) {
    if (!receivers.isEmpty()) {
      StreamProperties properties = StreamProperties.of(probable.properties());
      send(
          properties.info(
              probable.highestSequenceNr(), probable.deletedTo(), probable.truncation()),
          probable.sizes());
    }
  }

  @Override
  public void confirm() {
    receivers.forEach(receiver -> receiver.isSettled = true);
  }

  private void send(StreamReply.Info info, SizeBound sizes) {
    for (Receiver receiver : receivers) {
      receiver.previewTo.tell(new SizedQuery.Answer(info, sizes, receiver.isSettled));
    }
  }
}
