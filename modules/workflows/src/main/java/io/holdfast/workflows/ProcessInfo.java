// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One process, as its stream shows it; see {@link Workflows#process}.
 *
 * @param state the state after all its events; {@code null} if the manager has none, or does not
 *     declare the class of a stored event
 * @param ended whether it ignores all further inputs
 * @param openCommands the untimed commands that have no answer yet, in send order
 * @param deadlines the deadlines and timed commands that are still to come, the earliest first
 * @param refusals its last 100 refused commands, the oldest first
 */
public record ProcessInfo(
    @Nullable Object state,
    boolean ended,
    List<Message> openCommands,
    List<Message> deadlines,
    List<RefusedCommand> refusals) {
  public ProcessInfo {
    openCommands = List.copyOf(openCommands);
    deadlines = List.copyOf(deadlines);
    refusals = List.copyOf(refusals);
  }

  /**
   * A command that its target has refused.
   *
   * @param exception the name of the exception's class
   * @param message the exception's message. It is kept like a snapshot, and encrypted for the
   *     subject of the command and of the target's events. Empty if they have several subjects, if
   *     the subject is erased, or if it could not be saved
   */
  public record RefusedCommand(
      Message command, Instant refusedAt, String exception, Optional<String> message) {}
}
