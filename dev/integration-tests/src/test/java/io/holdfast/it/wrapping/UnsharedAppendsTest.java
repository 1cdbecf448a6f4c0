// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.wrapping;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.tracing.TracingEventStore;
import io.holdfast.it.fixtures.LoggedWarnings;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.it.wrapping.Tally.Marked;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import io.opentelemetry.api.OpenTelemetry;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class UnsharedAppendsTest {
  @Test
  void aWrapperThatHoldsCommandsUpIsNamedOnce() {
    EventStore store =
        InMemoryEventStore.builder().serializer(JsonEventSerializer.of(Marked.class)).start();
    EventStore wrapper = new Wrapper.Checking(store, batch -> {}, /* shares= */ false) {};
    Tally tally = new Tally(TracingEventStore.of(wrapper, OpenTelemetry.noop()));
    try (LoggedWarnings log = new LoggedWarnings()) {
      get(tally.service.handle("Item|quiet", new Marked(0)));
      tally.burst("Item|busy", 20, mark -> tally.service.handle("Item|busy", mark));
      assertThat(log.containing(wrapper.getClass().getName()))
          .singleElement()
          .asString()
          .contains("Item|busy", "allowsSharedAppends()");
    }
  }

  @Test
  void aWrapperBehindAProxyGetsEachCommandAlone() {
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    EventStore guard =
        Wrapper.FORWARDING.around(
            InMemoryEventStore.of(Marked.class), batch -> sizes.add(batch.events().size()));
    Tally tally = new Tally(Wrapper.SHARING.around(Wrapper.PROXY.around(guard)));

    tally.burst("Item|busy", 20, mark -> tally.service.handle("Item|busy", mark));

    assertThat(sizes).hasSizeGreaterThanOrEqualTo(20).containsOnly(1);
  }
}
