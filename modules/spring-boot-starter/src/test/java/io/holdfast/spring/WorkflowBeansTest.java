// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static io.holdfast.eventstore.Blocking.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.test.Patience;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.UniqueKeys;
import io.holdfast.workflows.WorkflowMetrics;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

class WorkflowBeansTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  HoldfastAutoConfiguration.class, HoldfastWorkflowsAutoConfiguration.class))
          .withPropertyValues("holdfast.spring.store=memory");

  record Ring() {}

  record Rang() {}

  static class Bell implements StreamDecider<Ring, Integer, Rang> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Rang> decide(Ring ring, Integer count) {
      return List.of(new Rang());
    }

    @Override
    public Integer evolve(Integer count, Rang rang) {
      return count + 1;
    }
  }

  static class Hourly {
    @Bean
    @Aggregate(entityType = "Bell")
    Bell bell() {
      return new Bell();
    }

    @Bean
    ProcessManager<?, ?> again() {
      return ProcessManager.named("Again")
          .sends(Ring.class)
          .on(
              "Bell",
              Rang.class,
              (step, rang) -> step.sendAfter(Duration.ofHours(1), step.processId(), new Ring()));
    }

    @Bean
    TestClock clock() {
      return TestClock.at(Instant.EPOCH);
    }
  }

  static class Emails {
    @Bean
    UniqueKeys emails(EventStore store) {
      return await(UniqueKeys.open(store, "Email", "0123456789abcdef", email -> email));
    }
  }

  @Test
  void runsTheManagersWithTheServicesAndTheClockOfTheApplication() {
    application
        .withUserConfiguration(Hourly.class)
        .run(context -> {
          EventStore store = context.getBean(EventStore.class);
          Workflows workflows = context.getBean(Workflows.class);
          await(store.streams("Bell", Rang.class).append("1", new Rang()));
          for (long rung = 1; rung <= 3; rung++) {
            await(workflows.awaitIdle(Patience.LIMIT));
            assertThat(await(store.getStreamVersion("Bell|1"))).isEqualTo(rung);
            context.getBean(TestClock.class).advance(Duration.ofHours(1));
          }
          assertThat(context).hasSingleBean(WorkflowMetrics.class);
        });
  }

  @Test
  void knowsTheEventsOfUniqueKeysWithoutAManager() {
    application
        .withUserConfiguration(Emails.class, AggregatesTest.ByMethod.class)
        .run(context -> {
          UniqueKeys emails = context.getBean(UniqueKeys.class);
          await(emails.claim("ada@example.com", "1").commit());
          assertThat(await(emails.ownerOf("ada@example.com"))).contains("1");
          assertThat(context).doesNotHaveBean(Workflows.class);
        });
  }
}
