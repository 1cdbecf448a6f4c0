// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.wrapping;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.ForwardingEventStore.Append;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.eventstore.tracing.TracingEventStore;
import io.holdfast.it.fixtures.OnBothStores;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.it.wrapping.Tally.Marked;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Calls that are no commands, through a wrapper that builds a new append or picks another store.
 */
class CopiedAppendsTest extends OnBothStores {
  enum Entry {
    TYPED_STREAMS,
    ON_APPEND
  }

  enum Keeps {
    EVENT,
    PAYLOAD,
    METADATA
  }

  private static final Marked CONSTANT = new Marked(1);

  private final CompletableFuture<Void> gate = new CompletableFuture<>();
  private String id;
  private String stream;
  private String storedAs;
  private EventStore store;
  private boolean deniesReads;

  @BeforeEach
  void startStore() {
    store = storeWith(JsonEventSerializer.of(Marked.class));
    useNewStream("");
  }

  private void useNewStream(String suffix) {
    id = UUID.randomUUID().toString();
    stream = "Tally|" + id;
    storedAs = stream + suffix;
  }

  private CompletionStage<AppendOutcome> appendTwo(
      Entry entry, Function<AppendBatchInput, CompletionStage<AppendBatchResult>> send) {
    EventStore wrapper =
        new Wrapper.Checking(store, batch -> {}, /* shares= */ false) {
          @Override
          public CompletionStage<AppendOutcome> tryAppend(AppendBatchInput given) {
            return entry == Entry.ON_APPEND
                ? super.tryAppend(given)
                : send.apply(given).thenApply(CopiedAppendsTest::appended);
          }

          @Override
          public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams given, Append next) {
            return send.apply(given.batches().get(0))
                .thenApply(done -> new AppendAllOutcome.Stored(Map.of(stream, appended(done))));
          }

          @Override
          public CompletionStage<ReadStreamResult> readStream(
              String streamId, ReadStreamOptions options, long pageBytes) {
            return deniesReads ? refusal() : super.readStream(storedAs, options, pageBytes);
          }
        };
    return entry == Entry.ON_APPEND
        ? wrapper.tryAppend(twoEvents().withExpectedVersion(0))
        : wrapper.streams("Tally", Marked.class).tryAppend(id, 0, CONSTANT, CONSTANT);
  }

  private AppendBatchInput twoEvents() {
    return AppendBatchInput.of(stream, List.of(NewEvent.of(CONSTANT), NewEvent.of(CONSTANT)));
  }

  private static AppendOutcome.Stored appended(AppendBatchResult result) {
    return new AppendOutcome.Appended(result.events(), result.currentVersion());
  }

  private static AppendBatchInput copy(AppendBatchInput given, String streamId, Keeps keeps) {
    Function<NewEvent<?>, NewEvent<?>> rebuild =
        event ->
            switch (keeps) {
              case EVENT -> event;
              case PAYLOAD -> NewEvent.of(event.payload());
              case METADATA -> NewEvent.of(new Marked(2)).withMetadata(event.metadata());
            };
    return AppendBatchInput.of(streamId, given.events().stream().map(rebuild).toList())
        .withExpectedVersion(0);
  }

  private CompletionStage<AppendBatchResult> conflictOfAudit() {
    return store.appendBatch(
        AppendBatchInput.of(stream + "-audit", List.of(NewEvent.of(new Marked(0))))
            .withExpectedVersion(7));
  }

  private <T> CompletionStage<T> refusal() {
    return failedFuture(new RejectedException(stream, "forbidden"));
  }

  private static void assertStatus(WriteStatus expected, CompletionStage<AppendOutcome> outcome) {
    assertThat(get(outcome).writeStatus()).isEqualTo(expected);
  }

  @ParameterizedTest
  @EnumSource
  void aStoredCopyIsNotCalledAConflict(Entry entry) {
    EventStore inner = new Wrapper.Checking(store, batch -> {}, /* shares= */ false);
    for (EventStore target : List.of(store, inner)) {
      for (Keeps keeps : Keeps.values()) {
        for (String suffix : List.of("", "-of-tenant")) {
          useNewStream(suffix);
          assertStatus(
              WriteStatus.UNKNOWN,
              appendTwo(
                  entry,
                  given ->
                      completedFuture(copy(given, storedAs, keeps))
                          .thenComposeAsync(target::appendBatch)
                          .thenCompose(done -> conflictOfAudit())));
          assertThat(get(store.getStreamVersion(storedAs))).isEqualTo(2);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCopyInFlightIsNotCalledRejected(Entry entry) {
    assertStatus(
        WriteStatus.UNKNOWN,
        appendTwo(
            entry,
            given -> {
              var _ = store.appendBatch(copy(given, stream, Keeps.EVENT));
              throw new RejectedException(stream, "too late");
            }));
  }

  @ParameterizedTest
  @EnumSource
  void anAppendThatIsRoutedToAnotherStoreIsNotCalledAConflict(Entry entry) {
    EventStore tenant = InMemoryEventStore.of(Marked.class);
    assertStatus(
        WriteStatus.UNKNOWN,
        appendTwo(
            entry, given -> tenant.appendBatch(given).thenCompose(done -> conflictOfAudit())));
  }

  @ParameterizedTest
  @EnumSource
  void aCopyThatMakesTheOriginalConflictIsFound(Entry entry) {
    assertStatus(
        WriteStatus.UNKNOWN,
        appendTwo(
            entry,
            given ->
                store
                    .appendBatch(copy(given, stream, Keeps.EVENT))
                    .thenCompose(done -> store.appendBatch(given))));
  }

  @ParameterizedTest
  @EnumSource
  void aPartOfABatchDoesNotCountAsAllOfIt(Entry entry) {
    assertStatus(
        WriteStatus.UNKNOWN,
        appendTwo(
            entry,
            given ->
                store
                    .appendBatch(
                        new AppendBatchInput(
                            stream, given.events().subList(0, 1), given.expectedVersion()))
                    .thenCompose(done -> refusal())));
  }

  @ParameterizedTest
  @EnumSource
  void aRefusalCountsIfOnlyAnotherStreamHasACopy(Entry entry) {
    get(store.appendBatch(twoEvents()));
    for (Keeps keeps : Keeps.values()) {
      assertStatus(
          WriteStatus.NOT_STORED,
          appendTwo(
              entry,
              given ->
                  store
                      .appendBatch(copy(given, stream + keeps, keeps))
                      .thenCompose(done -> conflictOfAudit())));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aWrapperMayRecordItsRefusalInTheStream(Entry entry) {
    assertStatus(
        WriteStatus.NOT_STORED,
        appendTwo(
            entry,
            given ->
                store
                    .appendBatch(copy(given, stream, Keeps.METADATA))
                    .thenCompose(done -> refusal())));
  }

  @ParameterizedTest
  @EnumSource
  void aConflictCountsAfterARivalWithTheSameConstant(Entry entry) {
    for (Keeps keeps : Keeps.values()) {
      useNewStream("");
      assertStatus(
          WriteStatus.NOT_STORED,
          appendTwo(
              entry,
              given ->
                  store
                      .appendBatch(twoEvents())
                      .thenCompose(rival -> store.appendBatch(copy(given, stream, keeps)))));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aRefusalCountsWhileARivalSendsTheSameConstantThroughTheWrapper(Entry entry) {
    var refused = appendTwo(entry, given -> gate.thenCompose(open -> conflictOfAudit()));
    assertStatus(
        WriteStatus.STORED,
        appendTwo(entry, given -> store.appendBatch(copy(given, stream, Keeps.PAYLOAD))));
    gate.complete(null);
    assertStatus(WriteStatus.NOT_STORED, refused);
  }

  @ParameterizedTest
  @EnumSource
  void aRefusalCountsWhileARivalStoresTheSameConstant(Entry entry) {
    assertStatus(
        WriteStatus.NOT_STORED,
        appendTwo(entry, given -> store.appendBatch(twoEvents()).thenCompose(rival -> refusal())));
  }

  @ParameterizedTest
  @EnumSource
  void aConflictOfARenamedStreamCountsBesideAMirrorAndARival(Entry entry) {
    useNewStream("-of-tenant");
    EventStore mirror = InMemoryEventStore.of(Marked.class);
    get(store.appendBatch(copy(twoEvents(), storedAs, Keeps.EVENT)));
    assertStatus(
        WriteStatus.NOT_STORED,
        appendTwo(
            entry,
            given ->
                mirror
                    .appendBatch(given)
                    .thenCompose(mirrored -> store.appendBatch(twoEvents()))
                    .thenCompose(rival -> store.appendBatch(copy(given, storedAs, Keeps.EVENT)))));
  }

  @Test
  void aFailedCheckCountsWhileARivalStoresTheSameConstant() {
    EventStore wrapper =
        new Wrapper.Checking(store, batch -> {}, /* shares= */ false) {
          @Override
          public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams given, Append next) {
            return gate.thenCompose(open -> next.send(given));
          }
        };
    var outcome =
        wrapper.tryAppendAll(
            AppendToStreams.of(twoEvents()).checking(stream + "-rule", ExpectedVersion.exactly(3)));
    get(store.appendBatch(twoEvents()));
    gate.complete(null);
    assertThat(get(outcome).writeStatus()).isEqualTo(WriteStatus.NOT_STORED);
  }

  @ParameterizedTest
  @EnumSource
  void aWrapperMayKeepTheEventsThatItRefuses(Entry entry) {
    EventStore quarantine = InMemoryEventStore.of(Marked.class);
    assertStatus(
        WriteStatus.NOT_STORED,
        appendTwo(entry, given -> quarantine.appendBatch(given).thenCompose(kept -> refusal())));
    deniesReads = true;
    assertStatus(
        WriteStatus.NOT_STORED,
        appendTwo(
            entry,
            given ->
                store
                    .appendBatch(copy(given, stream + "-denied", Keeps.EVENT))
                    .thenCompose(kept -> refusal())));
  }

  @ParameterizedTest
  @EnumSource
  void aCopyIsFoundAlthoughAnInnerWrapperReplacesItsMetadata(Entry entry) {
    EventStore stamping =
        new Wrapper.Checking(store, batch -> {}, /* shares= */ false) {
          @Override
          public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams given, Append next) {
            AppendBatchInput batch = given.batches().get(0);
            return next.send(
                AppendToStreams.of(
                    copy(batch, stream, Keeps.PAYLOAD)
                        .withExpectedVersion(batch.expectedVersion())));
          }
        };
    var provider =
        SdkTracerProvider.builder()
            .addSpanProcessor(SimpleSpanProcessor.create(InMemorySpanExporter.create()))
            .build();
    try (var telemetry = OpenTelemetrySdk.builder().setTracerProvider(provider).build()) {
      for (EventStore inner : List.of(stamping, TracingEventStore.of(store, telemetry))) {
        useNewStream("");
        assertStatus(
            WriteStatus.UNKNOWN,
            appendTwo(
                entry,
                given ->
                    inner
                        .appendBatch(copy(given, stream, Keeps.EVENT))
                        .thenCompose(done -> refusal())));
      }
    }
  }

  /** Redirects only the short form of a read. */
  private final class OfTenant extends ForwardingEventStore {
    private final Supplier<String> tenant;

    OfTenant(EventStore wrapped, Supplier<String> tenant) {
      super(wrapped);
      this.tenant = tenant;
    }

    @Override
    public OfTenant withDelegate(EventStore view) {
      return new OfTenant(view, tenant);
    }

    @Override
    public OfTenant forCaller() {
      String current = tenant.get();
      return new OfTenant(delegate(), () -> current);
    }

    @Override
    public CompletionStage<ReadStreamResult> readStream(
        String streamId, ReadStreamOptions options) {
      return super.readStream(streamId + tenant.get(), options);
    }

    @Override
    public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams given, Append next) {
      return store
          .appendBatch(copy(given.batches().get(0), stream + tenant.get(), Keeps.EVENT))
          .thenCompose(done -> gate)
          .thenCompose(open -> refusal());
    }
  }

  @Test
  void aCopyIsLookedForAsTheCallersTenant() {
    AtomicReference<String> tenant = new AtomicReference<>("-a");
    var outcome = new OfTenant(store, tenant::get).tryAppend(twoEvents());
    tenant.set("-b");
    gate.complete(null);
    assertStatus(WriteStatus.UNKNOWN, outcome);
  }
}
