// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventQuery;
import org.junit.jupiter.api.Test;

class StateCacheTest {
  private static final long ERA = 3;

  private final StateCache<Integer> cache = new StateCache<>(2);

  private static FoldedState<Integer> state(long firstVersion, long version) {
    return new FoldedState<>(
        DecisionModel.of(EventQuery.all(), Integer.class, 0, Integer::sum, StatePolicy.immutable()),
        firstVersion,
        version);
  }

  @Test
  void keepsTheStreamsThatWereUsedLast() {
    cache.add("a", state(1, 1), ERA);
    cache.add("b", state(1, 1), ERA);
    assertThat(cache.get("a", ERA)).isPresent();
    cache.add("c", state(1, 1), ERA);
    assertThat(cache.get("a", ERA)).isPresent();
    assertThat(cache.get("b", ERA)).isEmpty();
    assertThat(cache.get("c", ERA)).isPresent();
  }

  /** Commands to one stream may end in another order than they were stored. */
  @Test
  void keepsTheNewestStateOfAStream() {
    FoldedState<Integer> newer = state(1, 7);
    cache.add("a", newer, ERA);
    cache.add("a", state(1, 6), ERA);
    assertThat(cache.get("a", ERA)).containsSame(newer);
    FoldedState<Integer> afterDeletion = state(8, 7);
    cache.add("a", afterDeletion, ERA);
    cache.add("a", newer, ERA);
    assertThat(cache.get("a", ERA)).containsSame(afterDeletion);
  }

  @Test
  void aStateOfALaterEraReplacesOneWithMoreEvents() {
    cache.add("a", state(1, 7), ERA);
    assertThat(cache.get("a", ERA + 1)).isEmpty();
    FoldedState<Integer> refolded = state(1, 6);
    cache.add("a", refolded, ERA + 1);
    cache.add("a", state(1, 8), ERA);
    assertThat(cache.get("a", ERA + 1)).containsSame(refolded);
  }

  @Test
  void remembersNothingWithoutRoom() {
    StateCache<Integer> none = new StateCache<>(0);
    none.add("a", state(1, 1), ERA);
    assertThat(none.get("a", ERA)).isEmpty();
  }
}
