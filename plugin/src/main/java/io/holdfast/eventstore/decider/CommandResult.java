// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.HasWriteStatus;
import io.holdfast.eventstore.WriteStatus;

/**
 * The decision on a command as a value: {@link Accepted} or {@link Refused}.
 *
 * <pre>{@code
 * accounts.tryHandle("17", new Post(-30)).thenApply(result ->
 *     result instanceof CommandResult.Refused<?> refused
 *         ? "refused: " + refused.reason().getMessage()
 *         : "the balance is " + result.orThrow().state());
 * }</pre>
 *
 * @param <D> {@link Decided} or {@link Committed}
 */
public sealed interface CommandResult<D> extends HasWriteStatus {
  /** The command's events are stored, or there were none. */
  record Accepted<D>(D decided) implements CommandResult<D> {
    public Accepted {
      requireNonNull(decided, "decided");
    }
  }

  /**
   * The decider has refused the command, on a state that the stream had during the call.
   *
   * @param reason the exception that {@code decide} threw
   */
  record Refused<D>(CommandRefusedException reason) implements CommandResult<D> {
    public Refused {
      requireNonNull(reason, "reason");
    }
  }

  /**
   * {@code STORED} if the command was accepted, and {@code NOT_STORED} if it was refused. An
   * unknown outcome fails the stage instead.
   */
  @Override
  default WriteStatus writeStatus() {
    return this instanceof Accepted<?> ? WriteStatus.STORED : WriteStatus.NOT_STORED;
  }

  /** Returns what was decided, or throws the reason of a refusal. */
  default D orThrow() {
    if (this instanceof Refused<D> refused) {
      throw refused.reason();
    }
    return ((Accepted<D>) this).decided();
  }
}
