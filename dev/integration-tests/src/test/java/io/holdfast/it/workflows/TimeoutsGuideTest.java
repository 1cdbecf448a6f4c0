// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** "Timeouts that survive an outage" of {@code docs/guide/workflow-recipes.md}. */
class TimeoutsGuideTest {
  record Ordered(long cents) {}

  record Approved() {}

  record Charge(long cents) {}

  record NoAnswer() {}

  sealed interface OrderCommand {}

  record Ship() implements OrderCommand {}

  record Abandon() implements OrderCommand {}

  static class Checkouts {
    static final ProcessManager<Void, Void> CHECKOUT =
        ProcessManager.named("Checkout")
            .sends(Charge.class, OrderCommand.class)
            .on(
                "Order",
                Ordered.class,
                (step, it) -> step.send(step.processId(), new Charge(it.cents())))
            .onAccepted(
                Charge.class, (step, it) -> step.schedule(Duration.ofMinutes(15), new NoAnswer()))
            .on(
                "Payment",
                Approved.class,
                (step, it) -> step.send(step.processId(), new Ship()).end())
            .onDeadline(NoAnswer.class, (step, it) -> step.send(step.processId(), new Abandon()));
  }

  /** Stores each command as an event. */
  private record Echo() implements StreamDecider<Object, Boolean, Object> {
    @Override
    public Boolean initialState() {
      return false;
    }

    @Override
    public StatePolicy<Boolean> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Object> decide(Object command, Boolean state) {
      return List.of(command);
    }

    @Override
    public Boolean evolve(Boolean state, Object event) {
      return state;
    }
  }

  private final TestClock clock = TestClock.at(Instant.now());
  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(), "checkouts", TestConfig.PATIENT.withFallback(ConfigFactory.load()));
  private final EventStore store =
      InMemoryEventStore.builder(system)
          .clock(clock)
          .serializer(
              JsonEventSerializer.of(
                  WorkflowEvent.class,
                  Ordered.class,
                  Approved.class,
                  Charge.class,
                  NoAnswer.class,
                  OrderCommand.class))
          .start();
  private final CommandService<Object, Boolean, Object> orders =
      CommandService.of(store.streams("Order", Object.class), new Echo());
  private final CommandService<Object, Boolean, Object> payments =
      CommandService.of(store.streams("Payment", Object.class), new Echo());

  @AfterEach
  void stop() {
    Stages.end(system);
  }

  private void runAfterAnOutage() {
    clock.advance(Duration.ofHours(2));
    Workflows workflows =
        Workflows.builder(store)
            .clock(clock)
            .service(Charge.class, payments)
            .service(OrderCommand.class, orders)
            .run(Checkouts.CHECKOUT)
            .start();
    get(workflows.awaitIdle(Patience.LIMIT));
    get(workflows.stop());
  }

  @Test
  void noOutageAbandonsAnOrderWhoseChargeIsApprovedInTime() {
    Guide.assertStandsIn("guide/workflow-recipes.md", Checkouts.class);
    IntStream.rangeClosed(0, 20).forEach(id -> get(orders.handle("" + id, new Ordered(5))));
    runAfterAnOutage();
    IntStream.rangeClosed(1, 20).forEach(id -> get(payments.handle("" + id, new Approved())));
    runAfterAnOutage();

    for (int id = 0; id <= 20; id++) {
      assertThat(get(store.streams("Order", Object.class).read("" + id)).payloads())
          .containsExactly(new Ordered(5), id == 0 ? new Abandon() : new Ship());
    }
  }
}
