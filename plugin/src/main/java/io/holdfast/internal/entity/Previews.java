// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.internal.journal.OwnerRequest;
import io.holdfast.internal.memory.SizeBound;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Sends the probable answer to the {@link SizedQuery queries} that wait for one request to the
 * journal. Their callers read the events while that request runs. Thread-safe.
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

  /** Acknowledged events are settled, even if the stream has been taken over. */
  void showAcknowledged(StreamReply.Info info, SizeBound sizes) {
    confirm();
    send(info, sizes);
  }

  @Override
  public void show(OwnerAnswer.State probable) {
    if (!receivers.isEmpty()) {
      StreamProperties properties = StreamProperties.of(probable.properties());
      send(properties.info(probable.highestSequenceNr(), probable.deletedTo()), probable.sizes());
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
