// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.serialization;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.testkit.InMemoryEventStore;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/** A store that is built without a serializer. */
class DefaultSerializerTest {
  record Paid(long amountCents) {}

  @JsonNaming(SnakeCaseStrategy.class)
  record Refunded(long amountCents) {}

  private final EventStore store = InMemoryEventStore.builder().start();

  @Test
  void readsAPayloadAsATree() {
    get(store.append(AppendEventInput.of("Order|17", "Paid", new Paid(5))));

    assertThat(get(store.readLastEvent("Order|17")).orElseThrow().payload())
        .isInstanceOf(JsonNode.class)
        .hasToString("{\"amountCents\":5}");
  }

  @Test
  void rejectsAPayloadWhoseAnnotationsItWouldIgnore() {
    var append = store.append(AppendEventInput.of("Order|17", "Refunded", new Refunded(5)));

    assertThat(failure(append, RejectedException.class))
        .hasMessageContaining("Jackson3EventSerializer");
  }
}
