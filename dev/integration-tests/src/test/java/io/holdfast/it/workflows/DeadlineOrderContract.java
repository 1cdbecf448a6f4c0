// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.workflows.DeadlineStatus;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a deadline waits for, and what it does not wait for. */
abstract class DeadlineOrderContract extends WorkflowsFixture {
  static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** A ring is an order, and a knock is its payment. The payment "?" names no process. */
  ProcessManager<Void, Void> orders(Consumer<String> beforePayment) {
    return onRing((step, rang) -> step.schedule(TIMEOUT, new Wake()))
        .on(
            name + "x",
            Knocked.class,
            knock -> {
              if (knock.house().equals("?")) {
                throw new IllegalArgumentException("no such order");
              }
              return knock.house();
            },
            (step, knock) -> {
              beforePayment.accept(knock.house());
              return step.send(name, new Visit("shipped " + step.processId())).end();
            })
        .onDeadline(
            Wake.class,
            (step, wake) -> step.send(name, new Visit("cancelled " + step.processId())).end());
  }

  void pay(String order) {
    get(store.streams(name + "x", Signal.class).append("till", new Knocked(order)));
  }

  void pause(Workflows workflows) {
    DurableSubscription subscription = workflows.subscription(name);
    get(subscription.pause());
    await()
        .until(() ->
            get(subscription.status()).instances().get(0).state() == InstanceStatus.State.PAUSED);
  }

  @Test
  void aDeadlineWaitsForAPaymentThatTheManagerHasNotTaken() {
    Workflows workflows = run(orders(order -> {}));
    List.of("paid", "unpaid").forEach(order -> ring(order, order));
    idle(workflows);
    pause(workflows);
    pay("paid");
    clock.advance(TIMEOUT.plusSeconds(12));
    await()
        .untilAsserted(() ->
            assertThat(workflows.status(name).waitsFor().orElse(""))
                .containsIgnoringCase("paused"));
    assertThat(workflows.deadlines(name).overdue()).isEqualTo(2);

    get(workflows.subscription(name).resume());
    assertThat(visitorsAfter(workflows, Duration.ZERO))
        .containsExactlyInAnyOrder("shipped paid", "cancelled unpaid");
  }

  @Test
  void aParkedInputHoldsBackOnlyTheDeadlinesThatItsStreamConcerns() {
    AtomicBoolean isFixed = new AtomicBoolean();
    Workflows workflows =
        run(
            orders(order -> {
              if (order.equals("parked") && !isFixed.get()) {
                throw new IllegalArgumentException("a bug");
              }
            }));
    List.of("parked", "behind", "unpaid").forEach(order -> ring(order, order));
    idle(workflows);
    List.of("parked", "behind").forEach(this::pay);

    assertThat(visitorsAfter(workflows, Duration.ofHours(1))).containsExactly("cancelled unpaid");
    assertThat(visitorsAfter(workflows, Duration.ofDays(1))).hasSize(1);
    assertThat(workflows.deadlines(name)).isEqualTo(new DeadlineStatus(2, 0, 0));
    assertThat(workflows.status(name).waitsFor().orElseThrow()).contains("x|till", "replay");
    isFixed.set(true);
    get(workflows.subscription(name).replayParked());
    assertThat(visitorsAfter(workflows, Duration.ZERO))
        .containsExactlyInAnyOrder("cancelled unpaid", "shipped parked", "shipped behind");
    assertThat(workflows.deadlines(name).overdue()).isZero();
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void soDoesAnInputThatIsStillRetried() {
    AtomicBoolean isFixed = new AtomicBoolean();
    Workflows workflows =
        run(
            orders(order -> {
              if (!isFixed.get()) {
                throw new IllegalStateException("a bug");
              }
            }));
    List.of("retried", "unpaid").forEach(order -> ring(order, order));
    idle(workflows);
    pay("retried");
    clock.advance(TIMEOUT);

    await().until(() -> Doors.visitors(store, name).contains("cancelled unpaid"));
    assertThat(get(workflows.subscription(name).parked())).isEmpty();
    isFixed.set(true);
    assertThat(visitorsAfter(workflows, Duration.ZERO))
        .containsExactly("cancelled unpaid", "shipped retried");
  }

  @Test
  void aParkedInputOfAnUnknownProcessHoldsBackAllDeadlines() {
    Workflows workflows = run(orders(order -> {}));
    ring("1", "a");
    pay("?");
    assertThat(visitorsAfter(workflows, TIMEOUT)).isEmpty();

    discardFirst(workflows);
    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("cancelled 1");
  }

  void discardFirst(Workflows workflows) {
    DurableSubscription subscription = workflows.subscription(name);
    get(subscription.discardParked(get(subscription.parked()).get(0)));
  }

  /** The first command of the busy process is held until the other process has finished. */
  @Test
  void theCommandsOfOneProcessHoldUpOnlyItsOwnDeadlines() {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    AtomicBoolean isHeld = new AtomicBoolean();
    String slow = name + "slow";
    EventStore view =
        watched((arguments, real) ->
            arguments.get(0).equals("Door|" + slow) && !isHeld.getAndSet(true)
                ? gate.thenCompose(open -> real.get())
                : real.get());
    ProcessManager<?, ?> manager =
        onRing((step, rang) ->
                rang.who().equals("busy")
                    ? step.send(slow, new Visit("1"))
                        .send(slow, new Visit("2"))
                        .sendAfter(Duration.ZERO, slow, new Visit("timed"))
                    : step.schedule(Duration.ofSeconds(1), new Wake()))
            .onDeadline(Wake.class, (step, wake) -> step.send(name, new Visit("other")));
    Workflows workflows = start(builder(view).run(manager));
    try {
      ring("busy", "busy");
      await().untilTrue(isHeld);
      ring("other", "other");
      clock.advance(Duration.ofSeconds(1));
      await().until(() -> Doors.visitors(store, name).contains("other"));
      get(workflows.stop()); // The subscription has passed the commands, but they are still owed.
    } finally {
      gate.complete(null);
    }
    idle(run(manager));
    assertThat(Doors.visitors(store, slow)).containsExactly("1", "2", "timed");
  }

  @Test
  void anOverdueDeadlineLetsAChainOfCommandsFinish() {
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    step.send(name, new Visit("")).schedule(Duration.ZERO, new Wake()))
                .onAccepted(
                    Visit.class,
                    (step, visit) ->
                        visit.visitor().length() < 15
                            ? step.send(name, new Visit(visit.visitor() + "x"))
                            : step.end())
                .onDeadline(Wake.class, (step, wake) -> step.send(name, new Visit("late")).end()));
    idle(workflows);
    ring("1", "a");
    assertThat(visitorsAfter(workflows, Duration.ZERO)).hasSize(16).doesNotContain("late");
  }
}
