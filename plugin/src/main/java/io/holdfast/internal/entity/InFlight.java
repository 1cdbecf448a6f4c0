// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamReply;
import java.util.List;

/** Commands whose request to the journal is in flight. Its outcome answers them. */
sealed interface InFlight permits AppendGroup, ChangeInFlight {
  /** After a failed request, answers commands that write nothing, such as those with a conflict. */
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
