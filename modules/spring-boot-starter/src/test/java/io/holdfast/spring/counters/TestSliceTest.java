// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.counters;

import static io.holdfast.test.Patience.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.spring.HoldfastTest;
import io.holdfast.spring.counters.Components.Audit;
import io.holdfast.spring.counters.Components.Mailer;
import io.holdfast.spring.counters.Counter.Added;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.context.ApplicationContext;

@HoldfastTest(properties = {"holdfast.spring.store=cassandra", "holdfast.spring.system-name=slice"})
class TestSliceTest {
  @Test
  void hasTheAggregatesAndThePartsOfTheStore(
      @Autowired CommandService<Integer, Long, Added> counters, @Autowired EventStore store)
      throws Exception {
    get(counters.handle("17", 2));

    var event = get(store.readLastEvent("Counter|17")).orElseThrow();
    assertThat(event.payload()).isEqualTo(new Added(2));
    assertThat(event.id()).startsWith("counters-");
  }

  @Test
  void hasNoOtherComponentsAndNoOtherAutoConfiguration(ApplicationContext context) {
    assertThat(context.getBeanNamesForType(Mailer.class)).isEmpty();
    assertThat(context.getBeanNamesForType(Audit.class)).isEmpty();
    assertThat(context.getBeanNamesForType(HealthContributor.class)).isEmpty();
  }

  @Test
  void takesPropertiesButTheStoreOfTheAnnotation(ApplicationContext context) {
    assertThat(context.getEnvironment().getProperty("holdfast.spring.system-name"))
        .isEqualTo("slice");
    assertThat(Destination.internalsOf(context.getBean(EventStore.class)).config())
        .as("in memory")
        .isEmpty();
  }
}
