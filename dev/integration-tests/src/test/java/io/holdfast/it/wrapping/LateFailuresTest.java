// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.wrapping;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ForwardingEventStore.Append;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.it.fixtures.LoggedWarnings;
import io.holdfast.it.fixtures.OnBothStores;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.it.wrapping.Tally.Marked;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wrappers that fail after they have sent an append on. */
class LateFailuresTest extends OnBothStores {
  private final String stream = "Tally|" + UUID.randomUUID();
  private final String audit = stream + "-audit";
  private final AppendBatchInput input =
      AppendBatchInput.of(stream, List.of(NewEvent.of(new Marked(1))));
  private EventStore store;

  @BeforeEach
  void startStore() {
    store = storeWith(JsonEventSerializer.of(Marked.class));
  }

  private EventStore wrapper(
      boolean shares,
      BiFunction<AppendToStreams, Append, CompletionStage<AppendAllOutcome>> around) {
    return new Wrapper.Checking(store, batch -> {}, shares) {
      @Override
      public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams given, Append next) {
        return around.apply(given, next);
      }
    };
  }

  private <T> CompletionStage<T> failingAudit(T result) {
    return store
        .append(AppendEventInput.of(audit, new Marked(0)).withExpectedVersion(7))
        .thenApply(done -> result);
  }

  private EventStore auditing(boolean shares) {
    return wrapper(shares, (given, next) -> next.send(given).thenCompose(this::failingAudit));
  }

  private void assertDecidedAndStored(Tally tally, int commands) {
    assertThat(get(store.getStreamVersion(stream))).isEqualTo(commands);
    assertThat(tally.decisions).hasValue(commands);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commandsAreAcceptedAndStoredOnce(boolean shares) {
    Tally tally = new Tally(auditing(shares));
    tally.burst(stream, 3, mark -> tally.service.handle(stream, mark));
    assertDecidedAndStored(tally, 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void transactionsAreAcceptedAndStoredOnce(boolean shares) {
    Tally tally = new Tally(auditing(shares));
    tally.burstOfTransactions(stream, 3);
    assertThat(get(store.getStreamVersion(stream))).isEqualTo(3);
    assertThat(tally.decisions).as("two commands per transaction").hasValue(6);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aPartOfATransactionDoesNotCountAsAllOfIt(int part) {
    Tally tally =
        new Tally(
            wrapper(
                false,
                (given, next) ->
                    next.send(AppendToStreams.of(given.batches().get(part)))
                        .thenCompose(this::failingAudit)));
    failure(
        tally
            .service
            .command(stream, new Marked(1))
            .and(tally.service.command(stream + "-b", new Marked(2)))
            .commit(),
        UnknownOutcomeException.class);
    assertThat(tally.decisions).hasValue(2);
  }

  @Test
  void anAppendThatIsDivertedAndRefusedIsNotAcknowledged() {
    AppendToStreams diverted = AppendToStreams.of(AppendBatchInput.of(audit, input.events()));
    EventStore guard =
        wrapper(
            false,
            (given, next) ->
                next.send(diverted)
                    .thenCompose(
                        noted -> failedFuture(new RejectedException(stream, "forbidden"))));
    assertThat(get(guard.tryAppend(input)).writeStatus()).isEqualTo(WriteStatus.UNKNOWN);
  }

  @Test
  void eachFormOfAppendSucceedsAndLogsTheFailure() {
    get(store.closeStream(audit, ExpectedVersion.any()));
    EventStore wrapped = auditing(false);
    try (LoggedWarnings log = new LoggedWarnings()) {
      assertThat(get(wrapped.tryAppend(input)).writeStatus()).isEqualTo(WriteStatus.STORED);
      assertThat(get(wrapped.tryAppendAll(AppendToStreams.of(input))).writeStatus())
          .isEqualTo(WriteStatus.STORED);
      assertThat(get(wrapped.appendAll(AppendToStreams.of(input)))).containsOnlyKeys(stream);
      assertThat(get(wrapped.appendBatch(input)).currentVersion()).isEqualTo(4);
      assertThat(get(wrapped.append(AppendEventInput.of(stream, new Marked(1)))).currentVersion())
          .isEqualTo(5);
      assertThat(log.containing(stream)).hasSize(5);
    }
  }

  @Test
  void aRefusalWaitsForTheAppendInFlight() {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    store = wrapper(false, (given, next) -> gate.thenCompose(open -> next.send(given)));
    var pending =
        wrapper(
                false,
                (given, next) -> {
                  var _ = next.send(given);
                  throw new RejectedException(stream, "too late");
                })
            .tryAppend(input);
    gate.complete(null);
    assertThat(get(pending).writeStatus()).isEqualTo(WriteStatus.STORED);
  }

  @Test
  void nothingIsSentAfterARefusal() {
    CompletableFuture<Append> kept = new CompletableFuture<>();
    EventStore impatient =
        wrapper(
            false,
            (given, next) -> {
              kept.complete(next);
              throw new UnavailableException(stream, "no permit in time");
            });
    failure(impatient.appendBatch(input), UnavailableException.class);
    assertThat(get(get(kept).send(AppendToStreams.of(input))).writeStatus())
        .isEqualTo(WriteStatus.NOT_STORED);
    assertThat(get(store.streamExists(stream))).isFalse();
  }

  @Test
  void anUnknownOutcomeStaysUnknown() {
    store =
        wrapper(
            false,
            (given, next) ->
                given.batches().contains(input)
                    ? failedFuture(new UnknownOutcomeException(stream, "no answer"))
                    : next.send(given));
    assertThat(get(auditing(false).tryAppend(input)).writeStatus()).isEqualTo(WriteStatus.UNKNOWN);
  }

  @Test
  void aRetryThatConflictsWithItselfIsUnknown() {
    EventStore twice =
        wrapper(false, (given, next) -> next.send(given).thenCompose(first -> next.send(given)));
    assertThat(
            failure(twice.appendBatch(input.withExpectedVersion(0)), UnknownOutcomeException.class))
        .hasMessageContaining("once");
  }

  @Test
  void theOutcomeOfAnotherAppendDoesNotReachTheCaller() {
    AppendToStreams entry = AppendToStreams.of(AppendBatchInput.of(audit, input.events()));
    EventStore confused =
        wrapper(
            false, (given, next) -> next.send(given).thenCompose(own -> store.tryAppendAll(entry)));
    assertThat(get(confused.appendBatch(input)).events().get(0).streamId()).isEqualTo(stream);
  }

  @Test
  void anExceptionOfTheApplicationReachesItsCaller() {
    Tally tally =
        new Tally(
            wrapper(
                false,
                (given, next) ->
                    next.send(given).thenCompose(done -> failedFuture(new SecurityException()))));
    failure(tally.service.handle(stream, new Marked(1)), SecurityException.class);
    assertDecidedAndStored(tally, 1);
  }

  private EventStore mirroringFirst(boolean shares, boolean refuses) {
    EventStore mirror = InMemoryEventStore.of(Marked.class);
    return wrapper(
        shares,
        (given, next) ->
            mirror
                .tryAppendAll(given)
                .thenCompose(mirrored ->
                    refuses
                        ? failedFuture(new RejectedException(stream, "forbidden"))
                        : next.send(given)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyInAnotherStoreDoesNotAcknowledgeARefusedCommand(boolean shares) {
    Tally tally = new Tally(mirroringFirst(shares, /* refuses= */ true));
    failure(tally.service.handle(stream, new Marked(1)), RejectedException.class);
    assertThat(get(store.getStreamVersion(stream))).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCommandIsRetriedIfOnlyAMirrorHasStoredIt(boolean shares) {
    Tally tally = new Tally(mirroringFirst(shares, /* refuses= */ false));
    get(tally.service.handle(stream, new Marked(1)));
    get(store.appendBatch(input));
    assertThat(get(tally.service.handle(stream, new Marked(2))).version()).isEqualTo(3);
  }

  private EventStore answeringWithAuditOf(Marked entry) {
    var audited = AppendToStreams.of(AppendBatchInput.of(audit, List.of(NewEvent.of(entry))));
    return wrapper(
        false, (given, next) -> next.send(given).thenCompose(own -> store.tryAppendAll(audited)));
  }

  @Test
  void theSuccessOfAnotherAppendDoesNotHideAConflict() {
    AppendBatchInput stale = input.withExpectedVersion(7);
    failure(answeringWithAuditOf(new Marked(0)).appendBatch(stale), ConcurrencyException.class);
  }

  @Test
  void aWrapperMayStoreRefusedEventsInAnotherStream() {
    EventStore fallingBack = answeringWithAuditOf(new Marked(1));
    assertThat(get(fallingBack.appendBatch(input.withExpectedVersion(7))).events())
        .singleElement()
        .satisfies(event -> assertThat(event.streamId()).isEqualTo(audit));
  }

  @Test
  void aCommandIsRetriedIfOnlyItsAuditEntryIsStored() {
    Tally tally = new Tally(answeringWithAuditOf(new Marked(0)));
    get(tally.service.handle(stream, new Marked(1)));
    get(store.appendBatch(input));
    get(tally.service.handle(stream, new Marked(2)));
    assertThat(get(store.getStreamVersion(stream))).isEqualTo(3);
  }
}
