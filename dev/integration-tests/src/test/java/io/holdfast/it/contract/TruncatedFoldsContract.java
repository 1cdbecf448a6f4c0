// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** States of streams that have lost their first events. */
interface TruncatedFoldsContract extends StoreUnderTest {
  /** An event such as "-11" changes the balance, and one such as "=890" restates it. */
  class Account implements StreamDecider<String, String, String> {
    @Override
    public String initialState() {
      return "0";
    }

    @Override
    public StatePolicy<String> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<String> decide(String command, String balance) {
      return List.of(command);
    }

    @Override
    public String evolve(String balance, String event) {
      return event.startsWith("=")
          ? event.substring(1)
          : Long.toString(Long.parseLong(balance) + Long.parseLong(event));
    }
  }

  final class RestatedAccount extends Account {
    @Override
    public String stateAfterDeletion(long firstVersion) {
      return initialState();
    }
  }

  /** Counts the events that have the tag {@code seat}. */
  record Seats(UnaryOperator<DecisionModel<Integer>> options)
      implements ModelDecider<String, Integer, String> {
    @Override
    public DecisionModel<Integer> model(String command) {
      DecisionModel<Integer> seats =
          DecisionModel.of(
              EventQuery.tags("seat"), String.class, 0, (n, _) -> n + 1, StatePolicy.immutable());
      return options.apply(seats.and(seats, Math::max));
    }

    @Override
    public List<String> decide(String command, Integer taken) {
      return List.of(command);
    }

    @Override
    public Set<String> tags(String event) {
      return Set.of("seat");
    }
  }

  private CommandService<String, String, String> accounts(Account account) {
    return CommandService.of(store(), account, String.class)
        .withSnapshots(StateSnapshots.of("balance", 1, String.class).withInterval(2));
  }

  private void post(String... events) {
    var batch = Stream.of(events).map(it -> NewEvent.of("Told", it).withTags("seat")).toList();
    get(store().appendBatch(AppendBatchInput.of(streamId(), batch)));
  }

  private String balance(Account account) {
    return get(accounts(account).load(streamId())).state();
  }

  private void assertRefused(CompletionStage<?> fold) {
    assertThat(failure(fold, RejectedException.class))
        .hasMessageContainingAll(streamId(), "restates", "stateAfterDeletion");
  }

  private void assertNoFold() {
    long version = get(store().getStreamVersion(streamId()));
    assertRefused(accounts(new Account()).load(streamId()));
    assertRefused(accounts(new Account()).loadAt(streamId(), version));
    assertRefused(accounts(new Account()).tryHandle(streamId(), "-1"));
    assertRefused(CommandService.of(store(), new Seats(model -> model)).handle(streamId(), "-1"));
    assertThat(get(store().getStreamVersion(streamId()))).isEqualTo(version);
  }

  @Test
  default void foldsNoTruncatedStream() {
    var cached = accounts(new Account());
    post("900", "-10");
    get(cached.handleOnce(streamId(), "first", "-11"));
    StreamInfo whole = get(store().getStreamInfo(streamId()));
    await().until(() -> get(store().readSnapshot(whole, "balance", 1)).isPresent());

    get(store().truncateStream(streamId(), 3));

    assertRefused(cached.handle(streamId(), "-1"));
    assertRefused(
        cached.command(streamId() + "-b", "1").and(cached.command(streamId(), "-1")).commit());
    assertThat(get(cached.handleOnce(streamId(), "first", "-11")).version()).isEqualTo(3);
    forget(streamId());
    assertNoFold();
  }

  @Test
  default void takesNoSnapshotThatAnEarlierBuildHasFoldedAfterATruncation() {
    post("900", "-10", "-1");
    get(store().truncateStream(streamId(), 2));
    get(store().saveSnapshot(new StreamSnapshot<>(streamId(), "balance", 1, 2, 3, "-11")));

    assertNoFold();
  }

  @Test
  default void foldsAStreamWithAMaximumCountUntilItLosesAnEvent() {
    get(store().setStreamMetadata(streamId(), StreamMetadata.none().withMaxCount(2)));
    post("900", "-10");
    assertThat(get(accounts(new Account()).handle(streamId(), "-1")).state()).isEqualTo("889");
    assertNoFold();

    get(store().setStreamMetadata(streamId(), StreamMetadata.none()));
    assertNoFold();
  }

  @Test
  default void foldsAStreamWithAMaximumAgeUntilItLosesAnEvent() {
    get(
        store()
            .setStreamMetadata(
                streamId(), StreamMetadata.none().withMaxAge(Duration.ofSeconds(9))));
    post("900", "-1", "-1", "-1");
    clock().advance(Duration.ofSeconds(5));
    post("-7");
    assertThat(balance(new Account())).isEqualTo("890");

    clock().advance(Duration.ofSeconds(5));
    assertThat(read().stream().firstVersion()).as("the rows are still stored").isOne();
    assertNoFold();

    clock().advance(Duration.ofMinutes(2));
    post("-1");
    await().until(() -> get(store().getStreamInfo(streamId())).firstVersion() == 6);
    get(store().setStreamMetadata(streamId(), StreamMetadata.none()));
    assertNoFold();
  }

  @Test
  default void theLastCutDecidesWhetherAStreamBeginsAnew() {
    var cached = accounts(new Account());
    post("900");
    get(store().deleteStream(streamId(), ExpectedVersion.any()));
    post("5", "1");
    get(store().truncateStream(streamId(), 2)); // deletes nothing
    assertThat(get(cached.load(streamId())).state()).isEqualTo("6");

    get(store().truncateStream(streamId(), 100));
    assertRefused(cached.load(streamId()));
    get(store().deleteStream(streamId(), ExpectedVersion.any())); // deletes nothing either
    forget(streamId());
    assertThat(get(cached.handle(streamId(), "7")).state()).isEqualTo("7");

    get(store().setStreamMetadata(streamId(), StreamMetadata.none().withMaxCount(1)));
    post("1");
    assertNoFold();
    get(store().deleteStream(streamId(), ExpectedVersion.exactly(5)));
    assertThat(balance(new Account())).isEqualTo("0");
    assertThat(
            get(CommandService.of(store(), new Seats(model -> model)).handle(streamId(), "1"))
                .state())
        .isOne();
  }

  @Test
  default void foldsATruncatedStreamIfTheDeciderAcceptsIt() {
    post("900", "-10", "=890", "-11");
    get(store().truncateStream(streamId(), 3));

    assertThat(balance(new RestatedAccount())).isEqualTo("879");
    assertThat(get(accounts(new RestatedAccount()).loadAt(streamId(), 3)).state()).isEqualTo("890");
    assertThat(get(accounts(new RestatedAccount()).handle(streamId(), "1")).state())
        .isEqualTo("880");
    var seats = CommandService.of(store(), new Seats(DecisionModel::acceptingTruncation));
    assertThat(get(seats.handle(streamId(), "1")).state()).isEqualTo(3);
  }
}
