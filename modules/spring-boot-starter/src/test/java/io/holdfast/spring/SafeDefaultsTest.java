// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class SafeDefaultsTest {
  private static final String SETTING = "holdfast.spring.safe-defaults";

  /** A small {@code Long} comes back as an {@code Integer}. */
  record Noted(Object value) {}

  static class Failing implements EventSubscription {
    final AtomicInteger calls = new AtomicInteger();

    @Override
    public String name() {
      return "unchosen";
    }

    @Override
    public CompletionStage<?> handle(FeedEvent event) {
      return calls.incrementAndGet() == 1
          ? failedFuture(new ParkEventException("once"))
          : completedFuture(true);
    }
  }

  static class Parking extends Failing {
    @Override
    public String name() {
      return "parking";
    }

    @Override
    public FailurePolicy onFailure() {
      return FailurePolicy.parkEvent();
    }
  }

  record Notes() implements StreamDecider<String, Integer, Noted> {
    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public List<Noted> decide(String text, Integer count) {
      return List.of(new Noted(text));
    }

    @Override
    public Integer evolve(Integer count, Noted event) {
      return count + 1;
    }
  }

  static class Notebooks {
    @Bean
    @Aggregate(entityType = "Notebook")
    StreamDecider<String, Integer, Noted> notes() {
      return new Notes();
    }
  }

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
          .withUserConfiguration(Notebooks.class, Failing.class, Parking.class)
          .withPropertyValues("holdfast.spring.store=memory");

  private static void append(ApplicationContext context, Object value) {
    Blocking.await(
        context
            .getBean(EventStore.class)
            .streams("Notebook", Noted.class)
            .append("1", new Noted(value)));
  }

  private static List<ParkedEvent> parked(ApplicationContext context, String name)
      throws Exception {
    DurableSubscription subscription = context.getBean(DurableSubscriptions.class).get(name);
    Patience.get(subscription.awaitCaughtUp(Patience.LIMIT));
    return Patience.get(subscription.parked());
  }

  @Test
  void rejectsALossAndRetriesUnlessABeanHasAPolicy() {
    application.run(context -> {
      assertThatThrownBy(() -> append(context, 1L)).isInstanceOf(RejectedException.class);
      append(context, "milk");
      assertThat(parked(context, "unchosen")).isEmpty();
      assertThat(parked(context, "parking")).hasSize(1);
    });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {SETTING + "=true", SETTING + "=false", "holdfast.spring.safeDefaults=true"})
  void refusesThePropertyThatChoseTheDefaults(String property) {
    assertRefused(application.withPropertyValues(property));
  }

  @ParameterizedTest
  @ValueSource(strings = {"HOLDFAST_SPRING_SAFEDEFAULTS", "HOLDFAST_SPRING_SAFE_DEFAULTS"})
  void refusesItsEnvironmentVariable(String name) {
    var variables =
        new SystemEnvironmentPropertySource("test-systemEnvironment", Map.of(name, "false"));
    assertRefused(
        application.withInitializer(
            context -> context.getEnvironment().getPropertySources().addFirst(variables)));
  }

  private static void assertRefused(ApplicationContextRunner application) {
    application.run(context ->
        assertThat(context).getFailure().rootCause().hasMessageContainingAll(SETTING, "remove it"));
  }

  /**
   * A second start is refused while the subscriptions or the manager of the first one still run.
   */
  @Test
  void stopsAllWorkOnAStoreThatOutlivesTheApplication() {
    EventStore store = InMemoryEventStore.of(Noted.class, WorkflowEvent.class);
    var reading =
        ProcessManager.named("Reading").on("Notebook", Noted.class, (step, noted) -> step);
    for (int run = 1; run <= 2; run++) {
      int parkedSoFar = run;
      application
          .withConfiguration(AutoConfigurations.of(HoldfastWorkflowsAutoConfiguration.class))
          .withBean(EventStore.class, () -> store)
          .withBean(ProcessManager.class, () -> reading)
          .run(context -> {
            append(context, "milk");
            assertThat(parked(context, "parking")).hasSize(parkedSoFar);
          });
    }
  }

  @Test
  void aStoreInMemoryBelongsToTheActorSystemOfTheApplication() {
    application.run(context -> {
      Patience.get(DurableSubscription.delete(context.getBean(EventStore.class), "parking"));
      Patience.get(context.getBean(DurableSubscriptions.class).get("parking").stopped());
    });
  }
}
