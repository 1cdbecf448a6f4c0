// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Whose data a state has. */
class FoldedStateTest {
  private final FoldedState<Integer> initial =
      new FoldedState<>(
          DecisionModel.of(
              EventQuery.all(),
              Integer.class,
              0,
              Integer::sum,
              StatePolicy.immutable(),
              (sum, _) -> sum),
          1,
          0);

  private static StreamDomainEvent<?> event(Object payload, @Nullable String subject) {
    return new StreamDomainEvent<>(
        "id", "stream", "Added", 1, 0, payload, EventMetadata.empty(), Set.of(), null, subject);
  }

  private static FoldedState<Integer> after(
      FoldedState<Integer> state, List<StreamDomainEvent<?>> events, long version) {
    return state.holding(events).after(events, version);
  }

  @Test
  void knowsTheSubjectOfItsEvents() {
    assertThat(after(initial, List.of(event(1, null)), 1).subjects()).isEmpty();
    FoldedState<Integer> one = after(initial, List.of(event(1, "ann"), event(2, "ann")), 2);
    assertThat(one.subjects()).containsExactly("ann");
    assertThat(one.hasSeveralSubjects()).isFalse();
    FoldedState<Integer> several = after(one, List.of(event(4, "bob"), event(8, "eve")), 4);
    assertThat(several.hasSeveralSubjects()).isTrue();
    assertThat(several.model().state()).isEqualTo(15);
  }

  @Test
  void passesOverErasedEvents() {
    FoldedState<Integer> state =
        after(initial, List.of(event(1, "bob"), event(new ErasedPayload("ann"), "ann")), 2);
    assertThat(state.subjects()).containsExactly("bob");
    assertThat(state.model().state()).isEqualTo(1);
    assertThat(state.version()).isEqualTo(2);
  }

  @Test
  void isNoPartOfALimitedStreamThatHasLostTheNextEvents() {
    StreamMetadata year = StreamMetadata.none().withMaxAge(Duration.ofDays(365));
    FoldedState<Integer> half =
        FoldedState.begin(initial.model(), new StreamInfo("stream", 2_000, 1, false, year, 0))
            .after(List.of(), 1_000);
    assertThat(half.isPartOf(new StreamInfo("stream", 2_000, 1_001, false, year, 0))).isTrue();
    assertThat(half.isPartOf(new StreamInfo("stream", 2_000, 2_001, false, year, 0))).isFalse();
    assertThat(half.isPartOf(new StreamInfo("stream", 2_000, 1, false, year, 1_000))).isTrue();
    assertThat(half.isPartOf(new StreamInfo("stream", 2_000, 1, false, year, 1_001))).isFalse();
  }
}
