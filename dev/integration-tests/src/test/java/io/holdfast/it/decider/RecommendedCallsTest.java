// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.eventstore.WriteStatus.NOT_STORED;
import static io.holdfast.eventstore.WriteStatus.STORED;
import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.Outcome;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.SeveralStreams;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The calls that the guide recommends are safe without options. */
class RecommendedCallsTest {
  /** A small {@code Long} comes back as an {@code Integer}. */
  record Paid(Object cents) {}

  record Posted(long amount) {}

  record Noted(String text) {}

  private static final class Account implements StreamDecider<Long, Long, Posted> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public StatePolicy<Long> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Posted> decide(Long amount, Long balance) {
      if (balance + amount < 0) {
        throw new CommandRefusedException("too little");
      }
      return List.of(new Posted(amount));
    }

    @Override
    public Long evolve(Long balance, Posted event) {
      return balance + event.amount();
    }
  }

  private static final class Notes implements StreamDecider<String, List<String>, Noted> {
    @Override
    public List<String> initialState() {
      return new ArrayList<>();
    }

    @Override
    public StatePolicy<List<String>> statePolicy() {
      return StatePolicy.copiedBy(ArrayList::new);
    }

    @Override
    public List<Noted> decide(String text, List<String> notes) {
      return List.of(new Noted(text));
    }

    @Override
    public List<String> evolve(List<String> notes, Noted event) {
      notes.add(event.text());
      return notes;
    }
  }

  private final EventStore store = InMemoryEventStore.of(Paid.class, Posted.class, Noted.class);
  private final CommandService<Long, Long, Posted> accounts = accountsIn(store);
  private final CommandService<String, List<String>, Noted> notes =
      CommandService.of(store, new Notes(), Noted.class);

  private static CommandService<Long, Long, Posted> accountsIn(EventStore store) {
    return CommandService.of(store.streams("Account", Posted.class), new Account());
  }

  @Test
  void theStoreInMemoryRejectsAnEventThatWouldLoseAValue() {
    AppendEventInput<Paid> lossy = AppendEventInput.of("Till|1", new Paid(5L));

    assertThat(failure(store.append(lossy), RejectedException.class))
        .hasMessageContaining("would lose");
  }

  @Test
  void aDeciderCannotLeaveOutItsPolicy() throws NoSuchMethodException {
    assertThat(StreamDecider.class.getMethod("statePolicy").isDefault()).isFalse();
  }

  @Test
  void anOutcomeOfAnotherOutcomeHasItsStatus() {
    var stale = AppendEventInput.of("a", new Posted(1)).withExpectedVersion(7);

    assertThat(get(Outcome.of(store.tryAppend(stale))).writeStatus()).isEqualTo(NOT_STORED);
    assertThat(get(Outcome.of(accounts.tryHandle("17", -1L))).writeStatus()).isEqualTo(NOT_STORED);
    assertThat(get(Outcome.of(accounts.tryHandle("17", 1L))).writeStatus()).isEqualTo(STORED);
  }

  @Test
  void aTransactionNamesEachStreamInConflict() {
    List<NewEvent<Posted>> events = List.of(NewEvent.of(new Posted(1)));
    AppendToStreams input =
        AppendToStreams.of(
            AppendBatchInput.of("a", events).withExpectedVersion(0),
            AppendBatchInput.of("b", events).withExpectedVersion(0));

    AppendAllOutcome first = get(store.tryAppendAll(input));
    AppendAllOutcome second = get(store.tryAppendAll(input));

    assertThat(first.writeStatus()).isEqualTo(STORED);
    assertThat(first.streamFailures()).isEmpty();
    assertThat(second.writeStatus()).isEqualTo(NOT_STORED);
    assertThat(second.streamFailures())
        .map(EventStoreException::streamId)
        .containsExactlyInAnyOrder("a", "b");
    assertThat(get(Outcome.of(store.closeStream("a", ExpectedVersion.exactly(1)))).writeStatus())
        .isEqualTo(STORED);
  }

  @Test
  void aCommitHasTypedResultsAndRecognizesItsId() {
    Commands both = accounts.command("17", 30L).and(notes.command("log", "paid")).withId("t1");
    var first = get(both.commit());

    Committed retried = get(both.commit());

    assertThat(retried.streams()).isEqualTo(first.streams());
    Decided<Long, Posted> account = retried.decided(accounts.withMaxAttempts(1), "17");
    assertThat(account.state()).isEqualTo(30);
    assertThat(account.version()).isEqualTo(1);
    assertThat(account.events().get(0).payload().amount()).isEqualTo(30);
    assertThat(retried.decided(notes, "log").state()).containsExactly("paid");
    assertThatThrownBy(() -> retried.decided(accounts, "18"))
        .hasMessageContaining("'Account|18' is not part");
    assertThatThrownBy(() -> retried.decided(notes, "Account|17"))
        .hasMessageContaining("another CommandService");
  }

  @Test
  void aRuleOverSeveralStatesTakesEntityIdsAndJoinsOtherCommands() {
    get(accounts.handle("18", 40L));
    Commands overdraft =
        notes
            .command("log", "overdrawn")
            .and(
                accounts.stream("17")
                    .and(accounts.stream("18"), Long::sum)
                    .command(total -> {
                      if (total < 31) {
                        throw new CommandRefusedException("only " + total);
                      }
                      return List.of(
                          accounts.events("17", List.of(new Posted(-30))),
                          accounts.events("17", List.of(new Posted(-1))));
                    })
                    .withSharedCommit());

    for (int call = 0; call < 2; call++) {
      CommandResult<Committed> result = get(overdraft.withId("t1").tryCommit());

      assertThat(result.writeStatus()).isEqualTo(STORED);
      assertThat(result.orThrow().decided(accounts, "17").events())
          .map(event -> event.payload().amount())
          .containsExactly(-30L, -1L);
      assertThat(result.orThrow().decided(accounts, "17").state()).isEqualTo(-31);
      assertThat(result.orThrow().decided(accounts, "18"))
          .isEqualTo(new Decided<Long, Posted>(List.of(), 40L, 1));
    }
    assertThat(get(overdraft.withId("t2").tryCommit()).writeStatus()).isEqualTo(NOT_STORED);
    assertThat(get(store.getStreamVersion("log"))).isEqualTo(1);
  }

  @Test
  void aRuleWritesOnlyToItsOwnStreamsThroughTheirServices() {
    SeveralStreams<Long> one = accounts.stream("17");
    Commands otherStream =
        one.command(balance -> List.of(accounts.events("18", List.of(new Posted(1)))));
    Commands otherService =
        one.command(balance -> List.of(notes.events("Account|17", List.of(new Noted("x")))));
    SeveralStreams<Long> twoStores =
        one.and(accountsIn(InMemoryEventStore.of(Posted.class)).stream("18"), Long::sum);

    assertThat(
            failure(
                otherStream.and(accounts.command("18", 1L)).tryCommit(),
                IllegalArgumentException.class))
        .hasMessageContaining("'Account|18' is not part");
    assertThat(failure(otherService.commit(), IllegalArgumentException.class))
        .hasMessageContaining("another CommandService");
    assertThatThrownBy(() -> twoStores.command(total -> List.of()))
        .hasMessageContaining("another EventStore");
    assertThat(get(store.getStreamVersions(List.of("Account|17", "Account|18"))).values())
        .containsOnly(0L);
  }
}
