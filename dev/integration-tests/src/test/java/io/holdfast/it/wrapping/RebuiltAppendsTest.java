// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.wrapping;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ForwardingEventStore.Append;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.it.fixtures.OnBothStores;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.it.wrapping.Tally.Marked;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A proxy that renames a command's stream, and builds a new append on another thread. */
class RebuiltAppendsTest extends OnBothStores {
  enum Keeps {
    EVENT,
    PAYLOAD,
    METADATA,
    NOTHING
  }

  private final String stream = "Tally|" + UUID.randomUUID();
  private final String renamed = stream + "-of-tenant";
  private final String audit = stream + "-audit";
  private EventStore store;
  private volatile boolean refusesReads;
  private boolean checksRefusals;

  @BeforeEach
  void startStore() {
    store = storeWith(JsonEventSerializer.of(Marked.class));
  }

  private Tally through(Function<AppendBatchInput, CompletionStage<?>> append) {
    return new Tally(
        Wrapper.proxy(
            EventStore.class,
            (self, method, arguments) -> {
              if (method.getName().equals("appendBatch")) {
                return completedFuture((AppendBatchInput) arguments[0])
                    .thenComposeAsync(append::apply);
              } else if (refusesReads && method.getName().equals("readStream")) {
                return refusal();
              } else if (arguments != null && stream.equals(arguments[0])) {
                arguments[0] = renamed;
              }
              return Wrapper.call(store, method, arguments);
            }));
  }

  private CompletionStage<?> send(AppendBatchInput given, Keeps keeps) {
    NewEvent<?> event =
        switch (keeps) {
          case EVENT -> given.events().get(0);
          case PAYLOAD -> NewEvent.of(given.events().get(0).payload());
          case METADATA ->
              NewEvent.of(new Marked(1)).withMetadata(given.events().get(0).metadata());
          case NOTHING -> NewEvent.of(new Marked(1));
        };
    long version = ((ExpectedVersion.Exactly) given.expectedVersion()).version();
    return store.appendBatch(
        AppendBatchInput.of(renamed, List.of(event)).withExpectedVersion(version));
  }

  private CompletionStage<?> append(String streamId) {
    return store.append(AppendEventInput.of(streamId, new Marked(1)));
  }

  private CompletionStage<?> conflict(String streamId) {
    return store.append(AppendEventInput.of(streamId, new Marked(0)).withExpectedVersion(77));
  }

  private <T> CompletionStage<T> refusal() {
    return failedFuture(new RejectedException(stream, "forbidden"));
  }

  private void assertUnknown(Tally tally, long version) {
    var service = checksRefusals ? tally.service.withCheckedRefusals() : tally.service;
    failure(service.handle(stream, new Marked(1)), UnknownOutcomeException.class);
    assertThat(get(store.getStreamVersion(renamed))).isEqualTo(version);
    assertThat(tally.decisions).hasValue(1);
  }

  @ParameterizedTest
  @EnumSource
  void isStoredOnceAfterAConflictOfAnotherStream(Keeps keeps) {
    assertUnknown(through(given -> send(given, keeps).thenCompose(done -> conflict(audit))), 1);
  }

  @ParameterizedTest
  @EnumSource
  void isStoredOnceAfterAConflictOfItsOwnStream(Keeps keeps) {
    checksRefusals = keeps == Keeps.NOTHING;
    assertUnknown(through(given -> send(given, keeps).thenCompose(done -> conflict(renamed))), 1);
  }

  @ParameterizedTest
  @EnumSource
  void isStoredOnceIfReadsDoNotShowIt(Keeps keeps) {
    store =
        new Wrapper.Checking(store, batch -> {}, /* shares= */ false) {
          @Override
          public CompletionStage<ReadStreamResult> readStream(
              String id, ReadStreamOptions options, long pageBytes) {
            return super.readStream(id, options, pageBytes)
                .thenApply(page ->
                    new ReadStreamResult(
                        List.of(), page.continueFrom(), page.stream(), page.readTo()));
          }
        };
    assertUnknown(through(given -> send(given, keeps).thenCompose(done -> conflict(audit))), 1);
  }

  @ParameterizedTest
  @EnumSource
  void isNotCalledRejectedWhileItIsInFlight(Keeps keeps) {
    checksRefusals = keeps == Keeps.NOTHING;
    assertUnknown(
        through(given -> {
          var _ = send(given, keeps);
          return refusal();
        }),
        1);
  }

  @ParameterizedTest
  @EnumSource
  void isStoredOnceIfTheProxyForcesItAfterAConflict(Keeps keeps) {
    assertUnknown(
        through(given -> {
          var first = new AppendBatchInput(renamed, given.events(), given.expectedVersion());
          return append(renamed)
              .thenCompose(rival -> store.tryAppend(first))
              .thenCompose(lost -> send(first.withExpectedVersion(1), keeps))
              .thenCompose(done -> conflict(audit));
        }),
        2);
  }

  @ParameterizedTest
  @EnumSource
  void isDecidedAgainAfterTheEqualEventOfARival(Keeps keeps) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    Tally tally =
        through(given ->
            append(isFirst.getAndSet(false) ? renamed : audit)
                .thenCompose(rival -> send(given, keeps)));
    assertThat(get(tally.service.handle(stream, new Marked(1))).version()).isEqualTo(2);
    assertThat(tally.decisions).hasValue(2);
  }

  @ParameterizedTest
  @EnumSource
  void aStaleStateIsRefreshedWhileOtherStreamsAreWritten(Keeps keeps) {
    Tally tally = through(given -> append(audit).thenCompose(other -> send(given, keeps)));
    get(tally.service.handle(stream, new Marked(1)));
    get(append(renamed));
    assertThat(get(tally.service.handle(stream, new Marked(1))).version()).isEqualTo(3);
  }

  @Test
  void aRefusalCountsIfOnlyAnAuditStreamHasTheEvents() {
    Tally tally =
        through(given ->
            store
                .appendBatch(AppendBatchInput.of(audit, given.events()))
                .thenCompose(noted -> refusal()));
    failure(tally.service.handle(stream, new Marked(1)), RejectedException.class);
  }

  @Test
  void theRefusalOfAProxyCountsWhileARivalWrites() {
    Tally tally = through(given -> append(renamed).thenCompose(rival -> refusal()));
    failure(tally.service.handle(stream, new Marked(1)), RejectedException.class);
  }

  @ParameterizedTest
  @EnumSource
  void checkedRefusalsFindACopyThatWasSentBeforeTheOriginal(Keeps keeps) {
    checksRefusals = true;
    assertUnknown(
        through(given -> {
          var original = new AppendBatchInput(renamed, given.events(), given.expectedVersion());
          return send(given, keeps).thenCompose(copied -> store.appendBatch(original));
        }),
        1);
  }

  private Tally intercepted(
      BiFunction<AppendBatchInput, Append, CompletionStage<AppendAllOutcome>> around) {
    return new Tally(
        new Wrapper.Checking(store, batch -> {}, /* shares= */ false) {
          @Override
          public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams given, Append next) {
            return around.apply(given.batches().get(0), next);
          }
        });
  }

  @Test
  void aRefusalOfOnAppendCountsWhileARivalWrites() {
    Tally tally = intercepted((given, next) -> append(stream).thenCompose(rival -> refusal()));
    failure(tally.service.handle(stream, new Marked(1)), RejectedException.class);
  }

  @ParameterizedTest
  @EnumSource
  void isStoredOnceIfOnAppendBypassesNext(Keeps keeps) {
    Tally tally =
        intercepted((given, next) ->
            send(given, keeps)
                .thenCompose(done -> conflict(audit))
                .thenCompose(never -> refusal()));
    failure(tally.service.handle(renamed, new Marked(1)), UnknownOutcomeException.class);
    assertThat(get(store.getStreamVersion(renamed))).isEqualTo(1);
  }

  @Test
  void isDecidedAgainAfterARivalWithTheSameConstant() {
    Marked constant = new Marked(1);
    AtomicBoolean isFirst = new AtomicBoolean(true);
    Tally tally =
        intercepted((given, next) -> {
          List<NewEvent<?>> tagged = List.of(given.events().get(0).withTags("tenant"));
          var changed = new AppendBatchInput(stream, tagged, given.expectedVersion());
          return store
              .append(AppendEventInput.of(isFirst.getAndSet(false) ? stream : audit, constant))
              .thenCompose(rival -> next.send(AppendToStreams.of(changed)));
        });
    assertThat(get(tally.service.handle(stream, constant)).version()).isEqualTo(2);
  }

  private CompletionStage<?> refuseAllCalls() {
    refusesReads = true;
    return refusal();
  }

  @Test
  void theRefusalOfARateLimiterCountsWhileOtherStreamsAreWritten() {
    Tally tally = through(given -> append(audit).thenCompose(other -> refuseAllCalls()));
    failure(tally.service.handle(stream, new Marked(1)), RejectedException.class);
  }

  @ParameterizedTest
  @EnumSource
  void isNotCalledRejectedIfItsStreamCannotBeRead(Keeps keeps) {
    checksRefusals = keeps == Keeps.NOTHING;
    assertUnknown(through(given -> send(given, keeps).thenCompose(done -> refuseAllCalls())), 1);
  }
}
