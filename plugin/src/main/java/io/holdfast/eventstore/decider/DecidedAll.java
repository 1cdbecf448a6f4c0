// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchResult;
import java.util.Map;

/**
 * The result of a decision over several streams. All of its events are stored.
 *
 * @param state the state of all streams together, after these events
 * @param streams for each stream on which the decision depends, the events that were appended, and
 *     its version after them
 * @deprecated Use {@link Commands#commit}, which returns a {@link Committed}.
 */
@Deprecated
public record DecidedAll<S>(S state, Map<String, AppendBatchResult> streams) {
  public DecidedAll {
    requireNonNull(state, "state");
    streams = Map.copyOf(streams);
  }
}
