// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import java.util.List;
import java.util.stream.Stream;

/**
 * The attempts of one call to one stream that may have taken effect, or still may.
 *
 * @param terms of their tickets
 * @param afterVersion their events have higher versions, if they are stored
 */
public record Unanswered(List<Long> terms, long afterVersion) {
  public static final Unanswered NONE = new Unanswered(List.of(), Long.MAX_VALUE);

  public boolean isEmpty() {
    return terms.isEmpty();
  }

  /** These attempts and one more. */
  public Unanswered with(Ticket ticket) {
    return new Unanswered(
        ending(List.of(ticket.term())).terms(), Math.min(afterVersion, ticket.version()));
  }

  /** These attempts, and terms of other calls. The stream ends those, but looks for no events. */
  Unanswered ending(List<Long> others) {
    return new Unanswered(
        Stream.concat(terms.stream(), others.stream()).distinct().toList(), afterVersion);
  }
}
