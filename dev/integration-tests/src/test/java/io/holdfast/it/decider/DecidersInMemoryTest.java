// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.SeveralStreams;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.it.fixtures.Account;
import io.holdfast.it.fixtures.Account.Deposited;
import io.holdfast.it.fixtures.Account.Post;
import io.holdfast.it.fixtures.TestProxies;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Commands while a rival writes at chosen moments. The store in memory answers on the caller's
 * thread, so the steps of a command have a fixed order.
 */
class DecidersInMemoryTest {
  private static final String ONE = "Account|1";
  private static final String OTHER = "Account|2";

  private record Balances(long one, long other) {}

  private final EventStore store =
      InMemoryEventStore.builder()
          .serializer(JsonEventSerializer.lossless().register(Account.Event.class).build())
          .start();
  private final CommandService<Post, Long, Account.Event> rival =
      CommandService.of(store, new Account(), Account.Event.class);

  /** Runs before each read of the other account. That of the first one comes before. */
  private Runnable beforeRead = () -> {};

  private final CommandService<Post, Long, Account.Event> accounts =
      CommandService.of(watched(), new Account(), Account.Event.class);
  private final SeveralStreams<Balances> both =
      accounts.stream(ONE).and(accounts.stream(OTHER), Balances::new);

  private Balances balancesAfter(Committed committed) {
    return new Balances(
        committed.decided(accounts, ONE).state(), committed.decided(accounts, OTHER).state());
  }

  private EventStore watched() {
    return TestProxies.of(
        store,
        (proxy, method, arguments) -> {
          if (method.getName().equals("readStream") && arguments[0].equals(OTHER)) {
            beforeRead.run();
          }
          return method.invoke(store, arguments);
        });
  }

  private void post(String account, long amount) {
    get(rival.handle(account, new Post(amount)));
  }

  @Test
  void aPastStateSpansPagesAndEndsBeforeAnUnreadableEvent() {
    TestClock time = TestClock.at(Instant.EPOCH);
    var json =
        JsonEventSerializer.lossless()
            .register(Account.Event.class)
            .upcaster(
                "Broken",
                1,
                Set.of("Broken"),
                old -> {
                  throw new IllegalStateException("no way");
                })
            .build();
    EventStore events = InMemoryEventStore.builder().serializer(json).clock(time).start();
    for (int i = 0; i < 1_500; i++) {
      time.advance(Duration.ofSeconds(1));
      get(events.append(AppendEventInput.of("a", NewEvent.of(new Account.Deposited(1)))));
    }
    time.advance(Duration.ofSeconds(1));
    get(events.append(AppendEventInput.of("a", "Broken", "")));
    var service = CommandService.of(events, new Account(), Account.Event.class);

    assertThat(get(service.loadAt("a", 1_001)).state()).isEqualTo(1_001);
    assertThat(get(service.loadAt("a", Instant.ofEpochSecond(1_200))).state()).isEqualTo(1_200);
    assertThat(get(service.loadAt("a", Instant.ofEpochSecond(1_500))))
        .isEqualTo(get(service.loadAt("a", 1_500)));
    failure(service.loadAt("a", Instant.ofEpochSecond(1_501)), UnreadableEventException.class);
  }

  @Test
  void dependOnStreamsThatGetNoEvents() {
    post(ONE, 100);
    post(OTHER, 100);
    AtomicInteger decisions = new AtomicInteger();

    Committed decided =
        get(
            both.command(
                    balances -> {
                      if (decisions.getAndIncrement() == 0) {
                        post(OTHER, -60);
                      }
                      return List.of(
                          accounts.events(ONE, List.of(new Deposited(balances.other()))));
                    })
                .commit());

    assertThat(balancesAfter(decided)).isEqualTo(new Balances(140, 40));
    assertThat(decisions).hasValue(2);
  }

  @Test
  void areNotRefusedForStatesThatNeverExistedTogether() {
    post(ONE, 100);
    post(OTHER, 100);
    beforeRead =
        () -> {
          beforeRead = () -> {};
          post(ONE, -30);
          post(OTHER, 30);
        };

    Committed decided =
        get(
            both.command(
                    balances -> {
                      if (balances.one() + balances.other() > 200) {
                        throw new IllegalStateException("more than there ever was: " + balances);
                      }
                      return List.of();
                    })
                .commit());

    assertThat(balancesAfter(decided)).isEqualTo(new Balances(70, 130));
    assertThat(decided.streams().values())
        .allSatisfy(stream -> {
          assertThat(stream.events()).isEmpty();
          assertThat(stream.currentVersion()).isEqualTo(2);
        });
  }

  @Test
  void endWithAConflictIfTheStreamsNeverRest() {
    beforeRead = () -> post(OTHER, 1);
    SeveralStreams<Long> restless =
        accounts.withMaxAttempts(3).stream(ONE).and(accounts.stream(OTHER), Long::sum);

    ConcurrencyException conflict =
        failure(restless.command(total -> List.of()).commit(), ConcurrencyException.class);

    assertThat(conflict.streamId()).isEqualTo(OTHER);
    assertThat(conflict.actualVersion()).isEqualTo(4);
  }

  @Test
  void writeNoEventIntoAStreamWhereItIsWrong() {
    assertThat(
            failure(
                both.command(balances ->
                        List.of(accounts.events("Account|3", List.of(new Deposited(1)))))
                    .commit(),
                IllegalArgumentException.class))
        .hasMessageContainingAll("'Account|3'", ONE, OTHER);
    assertThat(get(store.streamExists(ONE))).isFalse();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> both.and(accounts.stream(ONE), (balances, again) -> balances))
        .withMessageContaining("'" + ONE + "' twice");
  }

  @Test
  void formNoTransactionOverTwoStores() {
    CommandService<Post, Long, Account.Event> elsewhere =
        CommandService.of(
            InMemoryEventStore.of(Account.Event.class), new Account(), Account.Event.class);
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> rival.command(ONE, new Post(1)).and(elsewhere.command(OTHER, new Post(1))))
        .withMessageContainingAll(OTHER, "the same store");
  }

  @Test
  void forgetEventsThatDropOutBetweenTwoAttempts() {
    post(ONE, 10);
    post(ONE, 20);
    get(store.setStreamMetadata(ONE, StreamMetadata.none().withMaxCount(2)));
    Account overtaken =
        new Account() {
          private boolean isFirst = true;

          @Override
          public Long stateAfterDeletion(long firstVersion) {
            return initialState();
          }

          @Override
          public List<Event> decide(Post command, Long balance) {
            if (isFirst) {
              isFirst = false;
              get(store.append(AppendEventInput.of(ONE, new Deposited(40))));
            }
            return List.of(new Deposited(balance));
          }
        };

    Decided<Long, Account.Event> decided =
        get(CommandService.of(store, overtaken, Account.Event.class).handle(ONE, new Post(1)));

    // The events with 20 and 40 were left when the command was decided.
    assertThat(decided.events().get(0).payload()).isEqualTo(new Deposited(60));
  }

  @Test
  void forgetEventsThatAreDeletedBetweenTwoAttempts() {
    post(ONE, 10);
    ModelDecider<Post, Long, Account.Event> overtaken =
        new ModelDecider<>() {
          private boolean isFirst = true;

          @Override
          public DecisionModel<Long> model(Post command) {
            return DecisionModel.of(
                EventQuery.types("Deposited"),
                Deposited.class,
                0L,
                (sum, deposited) -> sum + deposited.amount(),
                StatePolicy.immutable());
          }

          @Override
          public List<Account.Event> decide(Post command, Long sum) {
            if (isFirst) {
              isFirst = false;
              get(store.deleteStream(ONE, ExpectedVersion.any()));
              post(ONE, 40);
            }
            return List.of(new Deposited(sum));
          }

          @Override
          public Set<String> tags(Account.Event event) {
            return Set.of();
          }
        };

    Decided<Long, Account.Event> decided =
        get(CommandService.of(store, overtaken).handle(ONE, new Post(1)));

    assertThat(decided.events().get(0).payload()).isEqualTo(new Deposited(40));
  }
}
