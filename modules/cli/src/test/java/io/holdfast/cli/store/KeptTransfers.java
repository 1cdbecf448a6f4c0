// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.test.Patience;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.Message;
import io.holdfast.workflows.ProcessInfo;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The kept processes with receipts, start marks, snapshots, refusals and open commands. It uses
 * only the public API. Each transfer has an account with the same id, which names its situation
 * when the keyspace was kept.
 */
final class KeptTransfers {
  sealed interface TransferEvent {}

  /** The fee is due on the given day. */
  record Requested(int day, boolean ends) implements TransferEvent {}

  /** Only the manager's second build reacts to it. */
  record Queried() implements TransferEvent {}

  sealed interface AccountEvent {}

  record Blocked(boolean blocked) implements AccountEvent {}

  record Booked(String text) implements AccountEvent {}

  sealed interface Command {}

  record Debit(String account) implements Command {}

  record Fee() implements Command {}

  record Book(String text) implements Command {}

  record Count(int inputs) {}

  /** The state says whether the account is blocked. */
  private final class Account implements StreamDecider<Command, Boolean, AccountEvent> {
    @Override
    public Boolean initialState() {
      return false;
    }

    @Override
    public StatePolicy<Boolean> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<AccountEvent> decide(Command command, Boolean blocked) {
      if (command instanceof Book book) {
        return List.of(new Booked(book.text()));
      } else if (blocked) {
        throw new CommandRefusedException("blocked");
      } else if (hasFaults && command instanceof Debit debit) {
        if (debit.account().endsWith("-command")) {
          throw new IllegalStateException("a bug of the decider");
        } else if (debit.account().equals("open")) {
          throw new UnavailableException("Account|open", "an outage");
        }
      }
      return List.of(new Booked(command instanceof Debit ? "debit" : "fee"));
    }

    @Override
    public Boolean evolve(Boolean blocked, AccountEvent event) {
      return event instanceof Blocked change ? change.blocked() : blocked;
    }
  }

  private static final String NAME = "Transferring";

  private final TestClock clock = TestClock.at(day(0));
  private final EventStore store;
  private final TypedStreams<TransferEvent> transfers;
  private final TypedStreams<AccountEvent> accounts;
  private volatile boolean hasFaults;

  KeptTransfers(Application node) {
    store =
        EventStore.of(
            node.system(),
            TransferEvent.class,
            AccountEvent.class,
            Command.class,
            Count.class,
            WorkflowEvent.class);
    transfers = store.streams("Transfer", TransferEvent.class);
    accounts = store.streams("Account", AccountEvent.class);
  }

  private ProcessManager<Count, Count> firstBuild() {
    return ProcessManager.named(NAME, new Count(0), Count.class, (before, after) -> after)
        .from(FeedOffset.now())
        .withSnapshots(StateSnapshots.of("count", 1, Count.class).withInterval(5))
        .sends(Command.class)
        .on("Transfer", Requested.class, this::begin)
        .onAccepted(Debit.class, (step, debit) -> book(step, "credit"))
        .onRefused(Debit.class, (step, refusal) -> book(step, "declined"));
  }

  private ProcessManager<Count, Count> secondBuild() {
    return firstBuild()
        .on(
            "Transfer",
            Queried.class,
            (step, queried) -> book(counted(step), "query " + step.state().inputs()));
  }

  private Step<Count, Count> begin(Step<Count, Count> step, Requested request) {
    String id = step.processId();
    if (hasFaults && id.endsWith("-input")) {
      throw new IllegalStateException("a bug of the manager");
    }
    Step<Count, Count> next =
        book(counted(step).send(id, new Debit(id)), "notice")
            .sendAt(day(request.day()), id, new Fee());
    return request.ends() ? next.endWhenAnswered() : next;
  }

  private static Step<Count, Count> counted(Step<Count, Count> step) {
    return step.record(new Count(step.state().inputs() + 1));
  }

  private static Step<Count, Count> book(Step<Count, Count> step, String text) {
    return step.send(step.processId(), new Book(text));
  }

  void write() throws Exception {
    hasFaults = true;
    request(1, "older");
    get(accounts.append("refused", new Blocked(true)));
    Workflows first = start(firstBuild());
    request(1, "refused", "parked-input", "parked-command");
    request(5, "running");
    get(transfers.append("running", new Queried()));
    passTo(first, 0);
    get(first.stop());

    // No mark covers what the second build decides.
    Workflows second = start(secondBuild());
    DurableSubscription subscription = second.subscription(NAME);
    request(5, "deleted", "discarded-input", "discarded-command");
    get(transfers.append("running", new Queried()));
    get(transfers.append("ended", new Requested(1, /* ends= */ true)));
    passTo(second, 0);
    await().until(() -> get(subscription.parked()).size() == 4);
    for (ParkedEvent parked : get(subscription.parked())) {
      if (parked.streamId().contains("discarded")) {
        get(subscription.discardParked(parked));
      }
    }
    passTo(second, 1);
    await().until(() -> booked("discarded-command").contains("notice"));
    get(store.deleteStream(NAME + ".process|deleted", ExpectedVersion.any()));
    get(accounts.append("refused", new Blocked(false)));
    passTo(second, 2);

    get(transfers.append("open", new Requested(5, /* ends= */ true)));
    await().until(() -> get(second.process(NAME, "open")).isPresent());
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(process(second, "open").openCommands()).hasSize(2);
    get(second.stop());
    request(5, "unseen");
  }

  void assertProcessesGoOn(String file) throws Exception {
    clock.set(day(2));
    Workflows workflows = start(secondBuild());
    DurableSubscription subscription = workflows.subscription(NAME);
    passTo(workflows, 2);
    assertThat(booked("open")).containsExactly("debit", "notice", "credit");
    assertThat(booked("parked-input")).isEmpty();
    assertThat(booked("parked-command")).as("its overdue fee waits, too").isEmpty();
    assertThat(get(subscription.parked()))
        .extracting(ParkedEvent::streamId)
        .containsExactlyInAnyOrder("Transfer|parked-input", NAME + ".process|parked-command");
    assertViews(workflows);

    assertThat(get(subscription.replayParked()).failed()).isZero();
    finish(workflows);
    assertResults(workflows, file);

    get(subscription.reset(FeedOffset.beginning()));
    passTo(workflows, 6);
    assertResults(workflows, file);
    get(workflows.stop());
  }

  /** The subscription has been reset to the beginning before this build's first start. */
  void assertProcessesGoOnAfterAReset(String file) throws Exception {
    clock.set(day(2));
    Workflows workflows = start(secondBuild());
    passTo(workflows, 2);
    assertThat(get(workflows.subscription(NAME).replayParked()).failed()).isZero();
    finish(workflows);
    assertResults(workflows, file);
    get(workflows.stop());
  }

  private void assertViews(Workflows workflows) throws Exception {
    assertThat(process(workflows, "parked-command").openCommands())
        .extracting(Message::payload)
        .containsExactly(new Debit("parked-command"), new Book("notice"));
    ProcessInfo running = process(workflows, "running");
    assertThat(running.state()).isEqualTo(new Count(2));
    assertThat(running.deadlines())
        .containsExactly(new Message(new Fee(), Optional.of("running"), Optional.of(day(5))));
    assertThat(process(workflows, "refused").refusals())
        .allSatisfy(refusal -> assertThat(refusal.message()).contains("blocked"))
        .extracting(refusal -> refusal.command().payload())
        .containsExactly(new Debit("refused"), new Fee());
  }

  private void finish(Workflows workflows) throws Exception {
    for (String id : List.of("running", "ended", "open")) {
      get(transfers.append(id, new Queried()));
    }
    passTo(workflows, 4);
    assertThat(booked("running")).doesNotContain("fee");
    passTo(workflows, 5);
  }

  private void assertResults(Workflows workflows, String file) throws Exception {
    for (String id : List.of("ended", "open", "unseen", "parked-input", "parked-command")) {
      assertThat(booked(id)).as(id).containsExactly("debit", "notice", "credit", "fee");
    }
    assertThat(booked("running"))
        .containsExactly("debit", "notice", "credit", "query 1", "query 2", "fee");
    assertThat(booked("refused")).containsExactly("notice", "declined");
    assertThat(booked("deleted")).containsExactly("debit", "notice", "credit");
    assertThat(booked("discarded-command"))
        .as("releases after a2bd545d have compensated it before the keyspace was kept")
        .isEqualTo(
            file.endsWith("-a2bd545d.cql")
                ? List.of("notice", "fee")
                : List.of("notice", "declined", "fee"));
    assertThat(booked("discarded-input")).isEmpty();
    assertThat(booked("older")).isEmpty();
    assertThat(process(workflows, "open").ended()).isTrue();
    assertThat(get(workflows.subscription(NAME).parked())).isEmpty();
    assertThat(get(workflows.lateDeadlines(NAME, 10))).isEmpty();
  }

  private Workflows start(ProcessManager<?, ?> manager) throws Exception {
    Workflows workflows =
        Workflows.builder(store)
            .clock(clock)
            .service(Command.class, CommandService.of(accounts, new Account()))
            .run(manager)
            .start();
    get(workflows.subscription(NAME).started());
    return workflows;
  }

  private void request(int day, String... ids) throws Exception {
    for (String id : ids) {
      get(transfers.append(id, new Requested(day, /* ends= */ false)));
    }
  }

  private void passTo(Workflows workflows, int day) throws Exception {
    clock.set(day(day));
    get(workflows.awaitIdle(Patience.LIMIT));
  }

  private static ProcessInfo process(Workflows workflows, String id) throws Exception {
    return get(workflows.process(NAME, id)).orElseThrow();
  }

  private List<String> booked(String id) throws Exception {
    return get(accounts.read(id)).payloads().stream()
        .filter(Booked.class::isInstance)
        .map(event -> ((Booked) event).text())
        .toList();
  }

  private static Instant day(int number) {
    return Instant.parse("2100-01-01T00:00:00Z").plus(Duration.ofDays(number));
  }
}
