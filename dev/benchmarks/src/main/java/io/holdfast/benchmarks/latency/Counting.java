// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import java.util.List;

/** Counts events, and never refuses. The command is the event to store. */
final class Counting<E> implements StreamDecider<E, Long, E> {
  @Override
  public Long initialState() {
    return 0L;
  }

  @Override
  public StatePolicy<Long> statePolicy() {
    return StatePolicy.immutable();
  }

  @Override
  public List<E> decide(E event, Long count) {
    return List.of(event);
  }

  @Override
  public Long evolve(Long count, E event) {
    return count + 1;
  }
}
