// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.compat;

import static io.holdfast.eventstore.WriteStatus.NOT_STORED;
import static io.holdfast.eventstore.WriteStatus.STORED;
import static io.holdfast.eventstore.WriteStatus.UNKNOWN;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.Outcome;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.it.fixtures.Account;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.Jackson3EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Deprecated calls beside their replacements, on the same data. */
@SuppressWarnings("deprecation")
class ReplacedCallsTest {
  /** A small {@code Long} comes back as an {@code Integer}. */
  record Paid(Object cents) {}

  @Test
  void theStoreInMemoryAcceptsAnEventThatLosesAValue() {
    AppendEventInput<Paid> lossy = AppendEventInput.of("Till|1", new Paid(5L));

    assertThat(get(InMemoryEventStore.create(Paid.class).tryAppend(lossy)).writeStatus())
        .isEqualTo(STORED);
  }

  @Test
  void serializersRejectALossButShareStoredEventsWithTheDeprecatedOnes() {
    for (EventSerializer former :
        List.of(JsonEventSerializer.of(Paid.class), Jackson3EventSerializer.of(Paid.class))) {
      SerializedPayload stored = former.serialize("Paid", new Paid(5L));
      for (EventSerializer serializer :
          List.of(
              JsonEventSerializer.of(Paid.class),
                  JsonEventSerializer.lossless().register(Paid.class).build(),
              Jackson3EventSerializer.of(Paid.class),
                  Jackson3EventSerializer.lossless().register(Paid.class).build())) {
        assertThatThrownBy(() -> serializer.serialize("Paid", new Paid(5L)))
            .hasMessageContaining("would lose");
        assertThat(serializer.deserialize("Paid", stored).get(0).payload()).isEqualTo(new Paid(5));
        assertThat(serializer.serialize("Paid", new Paid(5))).isEqualTo(stored);
      }
    }
  }

  @Test
  void everyFormOfAFailureHasTheSameStatus() {
    Map.of(
            new UnknownOutcomeException("s", "no answer"), UNKNOWN,
            new UnavailableException("s", "down"), NOT_STORED,
            new OverloadedException("s", "busy"), NOT_STORED,
            new StreamClosedException("s"), NOT_STORED,
            new ConcurrencyException("s", ExpectedVersion.noStream(), 1, null), NOT_STORED)
        .forEach((exception, status) -> {
          AppendOutcome one = AppendOutcome.of(exception);
          AppendAllOutcome all =
              new AppendAllOutcome.Refused(exception, List.of((AppendOutcome.Refused) one));
          Outcome<?> any = get(Outcome.of(failedFuture(exception)));

          assertThat(
                  List.of(
                      exception.writeStatus(),
                      one.writeStatus(),
                      all.writeStatus(),
                      any.writeStatus()))
              .containsOnly(status);
          assertThat(List.of(one.failure(), all.failure(), any.failure()))
              .allSatisfy(found -> assertThat(found).containsSame(exception));
        });
  }

  @Test
  void aCommitRecognizesTheIdOfADeprecatedCall() {
    var accounts =
        CommandService.of(
            InMemoryEventStore.of(Account.Event.class), new Account(), Account.Event.class);
    Commands both =
        accounts
            .command("a", new Account.Post(30))
            .and(accounts.command("b", new Account.Post(5)))
            .withId("t1");

    var first = get(both.handle());

    assertThat(first.state()).containsExactly(30L, 5L);
    assertThat(get(both.tryHandle()).orThrow()).isEqualTo(first);
    assertThat(get(both.commit()).streams()).isEqualTo(first.streams());
  }

  @Test
  void outcomesOfReadsAndChangesAreThoseOfThePlainCalls() {
    EventStore store = InMemoryEventStore.of();
    get(store.append(AppendEventInput.of("a", "Counted", 1)));
    ExpectedVersion stale = ExpectedVersion.exactly(0);

    assertThat(get(store.tryDeleteStream("a", stale))).isInstanceOf(Outcome.Refused.class);
    assertThat(get(store.tryCloseStream("a", stale))).isInstanceOf(Outcome.Refused.class);
    assertThat(get(store.tryReadStream("a", ReadStreamOptions.all())).orThrow().events())
        .hasSize(1);
    assertThat(get(store.tryCloseStream("a", ExpectedVersion.any())).orThrow().closed()).isTrue();
    assertThat(get(store.tryDeleteStream("a", ExpectedVersion.exactly(1))).orThrow().exists())
        .isFalse();
  }
}
