// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import java.util.List;
import java.util.stream.Stream;

/**
 * A summary of one call's earlier attempts that got no definite reply from a stream, and so may
 * have taken effect, or still may. A retry carries it. The stream's actor invalidates the tickets
 * of these attempts, and then checks whether their events are already stored.
 *
 * @param terms the terms of their tickets, which the actor must end
 * @param afterVersion the lowest version of their tickets. If their events are stored, they follow
 *     it
 */
public record UnansweredAttempts(List<Long> terms, long afterVersion) {
  public static final UnansweredAttempts NONE = new UnansweredAttempts(List.of(), Long.MAX_VALUE);

  public boolean isEmpty() {
    return terms.isEmpty();
  }

  /** Adds an attempt that was sent with this ticket. */
  public UnansweredAttempts with(Ticket ticket) {
    return new UnansweredAttempts(
        ending(List.of(ticket.term())).terms(), Math.min(afterVersion, ticket.version()));
  }

  /** Adds terms of other calls. The stream ends those too, but does not look for their events. */
  UnansweredAttempts ending(List<Long> others) {
    return new UnansweredAttempts(
        Stream.concat(terms.stream(), others.stream()).distinct().toList(), afterVersion);
  }
}
