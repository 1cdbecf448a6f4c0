// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.StreamDomainEvent;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A model that is folded without a store, as in a test of its decider. */
class DecisionModelTest {
  record Subscribed() {}

  record Defined() {}

  private static StreamDomainEvent<?> event(String type, Object payload, String tag) {
    return new StreamDomainEvent<>(
        "e1", "School|1", type, 1, 0, payload, EventMetadata.empty(), Set.of(tag));
  }

  @Test
  void aQueryByClassIgnoresOtherClassesAndErasedEventsWithOtherTags() {
    DecisionModel<Integer> seats =
        DecisionModel.of(
            EventQuery.types(Subscribed.class).withTags("course:c1"),
            Subscribed.class,
            0,
            (taken, event) -> taken + 1,
            StatePolicy.immutable());

    DecisionModel<Integer> folded =
        seats
            .after(event("Defined", new Defined(), "course:c1"))
            .after(event("Subscribed", new ErasedPayload("s7"), "course:c2"))
            .after(event("Subscribed", new Subscribed(), "course:c2"))
            .after(event("Subscribed", new Subscribed(), "course:c1"));

    assertThat(folded.state()).isEqualTo(1);
  }
}
