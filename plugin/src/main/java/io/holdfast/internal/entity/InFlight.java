// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamReply;
import java.util.List;

/**
 * The commands for which a stream's actor has a request to the journal in flight: either a group of
 * appends, or one change such as a deletion. The actor reports the request's outcome here, and the
 * implementation replies to each command's sender.
 */
sealed interface InFlight permits AppendGroup, ChangeInFlight {
  /**
   * After a failed request, the reply to commands that would have written nothing, such as
   * conflicts.
   */
  StreamReply.Unavailable NOT_CONFIRMED =
      new StreamReply.Unavailable(
          "the stream's version was to be confirmed, and is not known yet; try again");

  /** Sends the request. If the commands write nothing, the request only confirms the version. */
  void send(StreamJournal journal);

  /** Answers the commands after the request has succeeded. */
  void succeed();

  /**
   * Answers the commands after the request has failed.
   *
   * @param reply the answer to commands that the request would have carried out
   */
  void fail(StreamReply.ToWrite reply);

  /**
   * Like {@link #fail}, but returns the commands that certainly had no effect, in order and
   * unanswered. Those that the request would have carried out count only if {@code nothingStored}.
   */
  List<PendingCommands.Pending> withdraw(StreamReply.ToWrite reply, boolean nothingStored);
}
