// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A node of the latest release shares a manager with this build, and each takes over from the
 * other.
 */
@Tag("slow")
@Tag("feed")
class MixedReleasesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String NAME = "Checkout";

  /** The program of both builds. Each payment follows a reminder, so most of them wait. */
  static final class Service {
    record Placed() {}

    record Paid(String card) {}

    record Remind() {}

    static final EventSerializer SERIALIZER =
        JsonEventSerializer.of(
            WorkflowEvent.class,
            Placed.class,
            Paid.class,
            Remind.class,
            Visit.class,
            Doors.Event.class);

    /**
     * Meanwhile, the reminders of the orders {@code held…} fail, so their payments keep waiting.
     */
    static volatile boolean isHolding;

    static Step<Void, Void> visit(Step<Void, Void> step, String visitor) {
      return step.send(step.processId(), new Visit(visitor));
    }

    static Workflows run(EventStore store) {
      ProcessManager<Void, Void> manager =
          ProcessManager.named(NAME)
              .sends(Visit.class)
              .on(
                  "Order",
                  Placed.class,
                  (step, it) ->
                      visit(step, "reserve").schedule(Duration.ofMillis(-1), new Remind()))
              .on("Order", Paid.class, (step, it) -> visit(step, "ship").end())
              .onAccepted(
                  Visit.class,
                  (step, it) -> it.visitor().equals("reserve") ? visit(step, "pack") : step)
              .onDeadline(
                  Remind.class,
                  (step, it) -> {
                    if (isHolding && step.processId().startsWith("held")) {
                      throw new IllegalStateException("a bug");
                    }
                    return visit(step, "remind");
                  });
      return Workflows.builder(store)
          .service(Visit.class, Doors.on(store, command -> {}))
          .run(inStrictOrder(manager))
          .start();
    }

    /** The release has this order only as an option. */
    private static ProcessManager<?, ?> inStrictOrder(ProcessManager<?, ?> manager) {
      try {
        return (ProcessManager<?, ?>)
            ProcessManager.class.getMethod("inStrictOrder").invoke(manager);
      } catch (NoSuchMethodException always) {
        return manager;
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    /** Each request says whether to hold, until one says to leave. */
    public static void main(String[] arguments) throws IOException {
      ReleasedProgram.asNode((system, requests) -> {
        EventStore store = EventStore.builder(system).serializer(SERIALIZER).start();
        Blocking.await(store.ready());
        Blocking.await(run(store).subscription(NAME).started());
        for (String next = requests.next(); !next.equals("leave"); next = requests.next()) {
          isHolding = next.equals("hold");
          ReleasedProgram.answer(next);
        }
        return "left";
      });
    }
  }

  /** Another program of both builds, with their default options. The door "poor" is locked. */
  static final class Bank {
    record Requested(String payer) {}

    record Audited() {}

    /** Sends the credit without waiting for the debit's answer. */
    record Rushed() {}

    record Signed() {}

    record Fee() {}

    static final EventSerializer SERIALIZER =
        JsonEventSerializer.of(
            WorkflowEvent.class,
            Requested.class,
            Audited.class,
            Rushed.class,
            Signed.class,
            Fee.class,
            Doors.Command.class,
            Doors.Event.class);

    static Workflows run(EventStore store, boolean isFeeBroken) {
      ProcessManager<Void, Void> manager =
          ProcessManager.named("Bank")
              .sends(Visit.class)
              .on(
                  "Transfer",
                  Requested.class,
                  (step, it) -> step.send(it.payer(), new Visit("debit " + step.processId())))
              .onAccepted(
                  Visit.class,
                  (step, it) ->
                      it.visitor().startsWith("debit") ? Service.visit(step, "credit") : step)
              .onRefused(Visit.class, (step, _) -> Service.visit(step, "declined"))
              .on("Transfer", Audited.class, (step, _) -> Service.visit(step, "audit"))
              .on(
                  "Transfer",
                  Rushed.class,
                  (step, _) -> Service.visit(step.send("poor", new Visit("debit")), "credit").end())
              .on(
                  "Transfer",
                  Signed.class,
                  (step, _) -> step.schedule(Duration.ofMillis(-1), new Fee()))
              .onDeadline(
                  Fee.class,
                  (step, _) -> {
                    if (isFeeBroken) {
                      throw new IllegalStateException("a bug");
                    }
                    return Service.visit(step, "fee");
                  });
      Workflows workflows =
          Workflows.builder(store)
              .service(Visit.class, Doors.on(store, command -> {}))
              .run(manager)
              .start();
      Blocking.await(workflows.subscription("Bank").started());
      return workflows;
    }

    /** Each request starts or stops the manager, until one says to leave. */
    public static void main(String[] arguments) throws IOException {
      ReleasedProgram.asNode((system, requests) -> {
        EventStore store = EventStore.builder(system).serializer(SERIALIZER).start();
        Blocking.await(store.ready());
        List<Workflows> started = new ArrayList<>();
        for (String next = requests.next(); !next.equals("leave"); next = requests.next()) {
          if (next.equals("start")) {
            started.add(run(store, /* isFeeBroken= */ true));
          } else {
            Blocking.await(started.getLast().stop());
          }
          ReleasedProgram.answer(next);
        }
        return "left";
      });
    }
  }

  private final String keyspace = KEYSPACES.empty();
  private final List<String> orders = new ArrayList<>();
  private EventStore store;

  private List<String> order(String prefix, int count) {
    List<String> ids = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    for (String id : ids) {
      get(store.streams("Order", Object.class).append(id, new Service.Placed()));
      get(store.streams("Order", Object.class).append(id, new Service.Paid("card of " + id)));
    }
    orders.addAll(ids);
    return ids;
  }

  /** The first order is deleted, so that the next build needs the copy of its payment. */
  private void letWait(String prefix, Workflows reader) {
    List<String> ids = order(prefix, 10);
    await()
        .until(() -> ids.stream().allMatch(id -> get(reader.waitingEvents(NAME, id)).size() == 1));
    await().until(() -> copies().contains("{\"card\":\"card of %s\"}".formatted(ids.get(0))));
    get(store.deleteStream("Order|" + ids.get(0), ExpectedVersion.any()));
  }

  private List<String> copies() {
    return CASSANDRA
        .session()
        .execute("SELECT state FROM %s.stream_snapshots".formatted(keyspace))
        .all()
        .stream()
        .map(row -> StandardCharsets.UTF_8.decode(row.getByteBuffer("state")).toString())
        .filter(it -> it.contains("card of"))
        .toList();
  }

  private void awaitAllShipped() {
    for (String id : orders) {
      await().pollDelay(Duration.ZERO).until(() -> Doors.visitors(store, id).contains("ship"));
      assertThat(Doors.visitors(store, id))
          .as(id)
          .containsExactly("reserve", "pack", "remind", "ship");
    }
  }

  @Test
  void eachOrderShipsOnceThroughARolloutARollbackAndASecondRollout() throws Exception {
    try (TestCluster cluster =
            TestCluster.start(
                CASSANDRA, keyspace, 1, "", builder -> builder.serializer(Service.SERIALIZER));
        ReleasedProgram old =
            ReleasedProgram.start(
                Release.latest(),
                TestConfig.node(
                    CASSANDRA, keyspace, ReleasedProgram.joining(cluster.node(0).system())),
                Service.class,
                "")) {
      store = cluster.store(0);
      assertThat(old.ask("hold")).isEqualTo("hold");
      Service.isHolding = true;
      order("before", 20);

      Workflows first = Service.run(store);
      get(first.subscription(NAME).rescale(4));
      await()
          .until(() ->
              IntStream.range(0, 4)
                      .filter(SubscriptionProbes.of(first.subscription(NAME))::runsHere)
                      .count()
                  == 2);
      order("beside", 100);
      letWait("heldBeside", first);

      order("rollback", 20);
      get(first.stop());
      old.ask("release");
      awaitAllShipped();

      old.ask("hold");
      letWait("heldByOld", first);
      Service.isHolding = false;
      Workflows second = Service.run(store);
      order("again", 20);
      assertThat(old.ask("leave")).isEqualTo("left");
      awaitAllShipped();

      get(second.awaitIdle(Patience.LIMIT));
      assertThat(get(second.subscription(NAME).parked())).isEmpty();
      // A node looks for left copies when it takes the deadlines over, and then only every ten
      // minutes.
      get(second.stop());
      Service.run(store);
      await().untilAsserted(() -> assertThat(copies()).isEmpty());
    }
  }

  private final AtomicInteger transfers = new AtomicInteger();

  private void append(String transfer, Object event) {
    get(store.streams("Transfer", Object.class).append(transfer, event));
  }

  private void awaitVisit(String door, String visitor) {
    await().pollDelay(Duration.ZERO).until(() -> Doors.visitors(store, door).contains(visitor));
  }

  /** Keeps 30 transfers in flight. Each third one is declined. */
  private void transferUntil(AtomicBoolean isOver) {
    while (!isOver.get()) {
      int number = transfers.get();
      append("t" + number, new Bank.Requested(number % 3 == 0 ? "poor" : "rich"));
      append("t" + number, new Bank.Audited());
      transfers.incrementAndGet();
      if (number >= 30) {
        awaitVisit("t" + (number - 30), "audit");
      }
    }
  }

  private void awaitMoreTransfers() {
    int enough = transfers.get() + 60;
    await().until(() -> transfers.get() > enough);
  }

  private void rollOutAndBack(ReleasedProgram old) throws InterruptedException {
    append("overtaken", new Bank.Signed());
    append("overtaken", new Bank.Audited());
    awaitVisit("overtaken", "audit");
    awaitMoreTransfers();

    Workflows first = Bank.run(store, /* isFeeBroken= */ false);
    DurableSubscription subscription = first.subscription("Bank");
    get(subscription.rescale(4));
    await()
        .until(() ->
            IntStream.range(0, 4).filter(SubscriptionProbes.of(subscription)::runsHere).count()
                == 2);
    awaitMoreTransfers();

    assertThat(old.ask("stop")).isEqualTo("stop");
    append("rushed", new Bank.Rushed());
    awaitVisit("overtaken", "fee");
    await().until(() -> !get(subscription.parked()).isEmpty());

    assertThat(old.ask("start")).isEqualTo("start");
    get(first.stop());
    awaitMoreTransfers();
  }

  @Test
  void eachTransferIsBookedOnceThroughARolloutAndARollbackUnderLoad() throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    try (TestCluster cluster =
            TestCluster.start(CASSANDRA, keyspace, 1, "", it -> it.serializer(Bank.SERIALIZER));
        ReleasedProgram old =
            ReleasedProgram.start(
                Release.latest(),
                TestConfig.node(
                    CASSANDRA, keyspace, ReleasedProgram.joining(cluster.node(0).system())),
                Bank.class,
                "");
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      store = cluster.store(0);
      get(Doors.on(store, command -> {}).handle("poor", new Doors.Lock(true)));
      assertThat(old.ask("start")).isEqualTo("start");

      CompletableFuture<Void> load =
          CompletableFuture.runAsync(() -> transferUntil(isOver), thread);
      Workflows last;
      try {
        rollOutAndBack(old);
        last = Bank.run(store, /* isFeeBroken= */ false);
        assertThat(old.ask("leave")).isEqualTo("left");
        awaitMoreTransfers();
      } finally {
        isOver.set(true);
      }
      get(load);

      DurableSubscription subscription = last.subscription("Bank");
      assertThat(get(subscription.parked()))
          .map(ParkedEvent::streamId)
          .containsExactly("Bank.process|rushed");
      get(subscription.discardParked(get(subscription.parked()).getFirst()));
      get(last.awaitIdle(Patience.LIMIT));
      assertThat(get(last.process("Bank", "rushed")).orElseThrow().openCommands()).isEmpty();
      assertBookedOnce();
    }
  }

  private void assertBookedOnce() {
    System.out.println(transfers + " transfers");
    assertThat(Doors.visitors(store, "rushed")).isEmpty();
    assertThat(Doors.visitors(store, "overtaken")).containsExactly("audit", "fee");
    assertThat(Doors.visitors(store, "rich"))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, transfers.get())
                .filter(number -> number % 3 != 0)
                .mapToObj(number -> "debit t" + number)
                .toList());
    for (int number = 0; number < transfers.get(); number++) {
      assertThat(Doors.visitors(store, "t" + number))
          .as("transfer %s", number)
          .containsExactly(number % 3 == 0 ? "declined" : "credit", "audit");
    }
  }
}
