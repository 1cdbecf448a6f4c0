// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.Stamp;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** A change of the whole stream that waits for its turn. */
record PendingChange(StreamCommand.Change command, @Nullable Stamp stamp)
    implements PendingCommands.Pending {
  /**
   * Whether the actor must confirm its ownership first, so that the ticket has the true version. A
   * change stores no id, so only that version tells its retry whether it may have taken effect.
   */
  boolean needsConfirmedTicket() {
    return stamp != null && command.expectedVersion() instanceof ExpectedVersion.Exactly;
  }

  @Override
  public int bytes() {
    return 0;
  }

  @Override
  public ActorRef<?> replyTo() {
    return command.replyTo();
  }

  @Override
  public Optional<String> problem(StreamLimits limits) {
    return limits
        .checkExpectedVersion(command.expectedVersion())
        .or(() -> limits.checkChange(command.change(), command.expectedVersion()));
  }

  @Override
  public void refuse(StreamReply.ToWrite reply) {
    command.replyTo().tell(reply);
  }
}
