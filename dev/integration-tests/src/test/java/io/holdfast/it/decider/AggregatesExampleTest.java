// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.testkit.StreamAssert.assertStream;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.it.fixtures.Account;
import io.holdfast.it.fixtures.Account.Deposited;
import io.holdfast.it.fixtures.Account.Event;
import io.holdfast.it.fixtures.Account.Post;
import io.holdfast.it.fixtures.Account.Withdrawn;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.CountingIds;
import io.holdfast.testkit.DeciderSpecification;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The examples of modelling.md, transactions.md and testing.md in docs/guide. */
class AggregatesExampleTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Instant NEW_YEAR = Instant.parse("2026-01-01T00:00:00Z");

  @Test
  void takesNoMoreThanThereIs() {
    DeciderSpecification<Post, Long, Event> account =
        DeciderSpecification.of(new Account()).given(new Deposited(100));

    account.when(new Post(-30)).thenEvents(new Withdrawn(30)).thenState(70L);
    account.when(new Post(-101)).thenException(CommandRefusedException.class);
  }

  static class Transfers {
    static CompletionStage<Long> transfer(
        CommandService<Post, Long, Event> accounts, String transferId, long amount) {
      return accounts
          .command("17", new Post(-amount))
          .and(accounts.command("18", new Post(amount)))
          .withId(transferId)
          .commit()
          .thenApply(committed -> committed.decided(accounts, "17").state()); // the new balance
    }
  }

  static class Overdrafts {
    /** Account 17 may be overdrawn if account 18 covers the difference. */
    static CompletionStage<Committed> withdraw(
        CommandService<Post, Long, Event> accounts, long amount) {
      return accounts.stream("17")
          .and(accounts.stream("18"), Long::sum)
          .command(total -> {
            if (total < amount) {
              throw new CommandRefusedException("the total is only " + total);
            }
            return List.of(accounts.events("17", List.of(new Withdrawn(amount))));
          })
          .commit();
    }
  }

  @Test
  void standsInTheGuide() {
    Guide.assertStandsIn("guide/transactions.md", Transfers.class, Overdrafts.class);
  }

  @Test
  void decidesOnTheTotalOfTwoAccounts() {
    EventStore store = InMemoryEventStore.of(Event.class);
    var accounts = CommandService.of(store.streams("Account", Event.class), new Account());
    get(accounts.handle("18", new Post(100)));

    assertThat(get(Overdrafts.withdraw(accounts, 30)).decided(accounts, "17").state())
        .isEqualTo(-30);
    assertThat(failure(Overdrafts.withdraw(accounts, 71), CommandRefusedException.class))
        .hasMessage("the total is only 70");
  }

  @Test
  void transfersBetweenTwoAccounts() {
    EventStore store = InMemoryEventStore.of(Event.class);
    CommandService<Post, Long, Event> accounts =
        CommandService.of(store.streams("Account", Event.class), new Account());
    get(accounts.handle("17", new Post(100)));

    assertThat(get(Transfers.transfer(accounts, "first", 30))).isEqualTo(70);
    assertThat(get(Transfers.transfer(accounts, "first", 30))).isEqualTo(70);
    assertThat(failure(Transfers.transfer(accounts, "second", 71), CommandRefusedException.class))
        .hasMessage("the balance is only 70");

    assertStream(store, "Account|17").hasPayloads(new Deposited(100), new Withdrawn(30));
    assertStream(store, "Account|18").hasPayloads(new Deposited(30));
  }

  @Test
  void handlesCommandsToAStream() {
    TestClock clock = TestClock.at(NEW_YEAR);
    try (TestCluster cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            1,
            "",
            builder ->
                builder
                    .serializer(JsonEventSerializer.of(Event.class))
                    .clock(clock)
                    .idGenerator(new CountingIds()))) {
      EventStore store = cluster.store(0);

      CommandService<Post, Long, Event> accounts =
          CommandService.of(store.streams("Account", Event.class), new Account());
      CompletionStage<Decided<Long, Event>> done =
          accounts
              .handle("17", new Post(100))
              .thenCompose(deposited -> accounts.handle("17", new Post(-30)));

      StreamDomainEvent<Event> cause = get(done).events().get(0);
      assertThat(get(done).state()).isEqualTo(70);
      assertThat(failure(accounts.handle("17", new Post(-71)), RuntimeException.class))
          .isExactlyInstanceOf(CommandRefusedException.class)
          .hasMessage("the balance is only 70");
      assertThat(get(accounts.load("17"))).isEqualTo(new Decided<>(List.of(), 70L, 2));
      clock.advance(Duration.ofMinutes(5));
      get(accounts.handle("18", new Post(30), EventMetadata.causedBy(cause)));

      assertStream(store, "Account|17")
          .hasVersion(2)
          .hasEventTypes("Deposited", "Withdrawn")
          .hasPayloads(new Deposited(100), new Withdrawn(30));
      StreamDomainEvent<?> caused = assertStream(store, "Account|18").events().get(0);
      assertThat(caused.id()).isEqualTo("id-3");
      assertThat(caused.timestamp()).isEqualTo(NEW_YEAR.plusSeconds(300).toEpochMilli());
      assertThat(caused.metadata())
          .isEqualTo(EventMetadata.empty().withCausationId("id-2").withCorrelationId("id-2"));
      assertStream(store, "Account|19").doesNotExist();
    }
  }
}
