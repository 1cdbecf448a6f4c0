// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.tracing;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * An event store that traces another event store with OpenTelemetry. Thread-safe. Stages and
 * sources behave like those of the other store, and fail with the same exceptions.
 *
 * <p>Every operation is a span, except for those of {@link #subjects}. Its parent is the context
 * that is current on the caller's thread. Each appended event carries the context of the append's
 * span in its metadata, in the entries {@code traceparent} and {@code tracestate} of the <a
 * href="https://www.w3.org/TR/trace-context/">W3C</a>. If the caller has set one of these entries,
 * the event stays unchanged. An append may be retried within another trace, because metadata is not
 * compared when events are recognized by their ids. The events then keep the context of the append
 * that stored them.
 *
 * <p>A subscription creates a span of kind consumer for each event that it delivers, with a link to
 * the context of the event's append. {@link #contextOf} lets a handler continue that trace.
 *
 * <pre>{@code
 * EventStore store = TracingEventStore.of(EventStore.of(system), openTelemetry);
 * store.subscribeToStream("Order|17", 1).runForeach(
 *     event -> TracingEventStore.contextOf(event).wrap(() -> handle(event)).run(), system);
 * }</pre>
 *
 * <p>{@code docs/reference/tracing.md} lists the spans and attributes. Conflicts and rejections do
 * not mark a span as an error; unavailable, overloaded and unknown outcomes do.
 */
public final class TracingEventStore extends ForwardingEventStore {
  private static final String INSTRUMENTATION = "io.holdfast";

  private final EventStore store;
  private final Tracer tracer;
  private final TraceMetadata metadata;
  private final Supplier<Context> parent;

  private TracingEventStore(
      EventStore store, Tracer tracer, TraceMetadata metadata, Supplier<Context> parent) {
    super(store);
    this.store = store;
    this.tracer = tracer;
    this.metadata = metadata;
    this.parent = parent;
  }

  /**
   * Traces a store.
   *
   * @param openTelemetry creates the spans. Its propagator writes the metadata if it writes {@code
   *     traceparent}; otherwise the W3C's own propagator does. The global instance is never used
   */
  public static TracingEventStore of(EventStore store, OpenTelemetry openTelemetry) {
    return new TracingEventStore(
        requireNonNull(store, "store"),
        requireNonNull(openTelemetry, "openTelemetry").getTracer(INSTRUMENTATION),
        new TraceMetadata(openTelemetry.getPropagators().getTextMapPropagator()),
        Context::current);
  }

  /**
   * The same store with a fixed parent context, for callers whose context is not on their thread.
   * Examples are a callback of an earlier stage, or a component that appends later by itself.
   *
   * @param context the parent of every span; the current context of the thread is ignored
   */
  public TracingEventStore within(Context context) {
    requireNonNull(context, "context");
    return new TracingEventStore(store, tracer, metadata, () -> context);
  }

  @Override
  public TracingEventStore withTimeout(Duration timeout) {
    return withDelegate(store.withTimeout(timeout));
  }

  @Override
  public TracingEventStore withDelegate(EventStore view) {
    return new TracingEventStore(view, tracer, metadata, parent);
  }

  @Override
  public TracingEventStore forCaller() {
    return within(parent.get());
  }

  @Override
  public boolean allowsSearch() {
    return true;
  }

  /** Commands may share an append if the traced store allows it. Each keeps its span. */
  @Override
  public boolean allowsSharedAppends() {
    return delegateAllowsSharedAppends();
  }

  /**
   * The context in which an event was appended, read from its metadata. This is the root context if
   * the metadata has none, or if it is invalid.
   */
  public static Context contextOf(StreamDomainEvent<?> event) {
    return TraceMetadata.context(event.metadata());
  }

  @Override
  public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams input, Append next) {
    long events = input.batches().stream().mapToLong(batch -> batch.events().size()).sum();
    boolean isToOneStream = input.batches().size() == 1 && input.checks().isEmpty();
    SpanBuilder span =
        isToOneStream ? appendSpan(input.batches().getFirst()) : appendAllSpan(input);
    return OperationSpan.traced(
        span.setAttribute(SpanAttributes.EVENT_COUNT, events),
        parent.get(),
        context -> {
          Map<String, String> trace = metadata.entries(context);
          List<AppendBatchInput> batches =
              input.batches().stream().map(batch -> withTrace(batch, trace)).toList();
          return next.send(new AppendToStreams(batches, input.checks()));
        },
        isToOneStream ? TracingEventStore::describeOne : TracingEventStore::describeAll);
  }

  private SpanBuilder appendSpan(AppendBatchInput batch) {
    return span("holdfast.append", SpanKind.PRODUCER)
        .setAttribute(SpanAttributes.STREAM_ID, batch.streamId())
        .setAttribute(SpanAttributes.EXPECTED_VERSION, batch.expectedVersion().toString());
  }

  private SpanBuilder appendAllSpan(AppendToStreams input) {
    long streams = (long) input.batches().size() + input.checks().size();
    return span("holdfast.append_all", SpanKind.PRODUCER)
        .setAttribute(SpanAttributes.STREAM_COUNT, streams);
  }

  private static void describeOne(AppendAllOutcome outcome, Span span) {
    describeAll(outcome, span);
    if (outcome instanceof AppendAllOutcome.Stored stored) {
      for (AppendOutcome.Stored stream : stored.streams().values()) {
        span.setAttribute(SpanAttributes.STREAM_VERSION, stream.currentVersion());
      }
    }
  }

  private static void describeAll(AppendAllOutcome outcome, Span span) {
    if (outcome.failure().isPresent()) {
      SpanOutcome.describeFailure(span, outcome.failure().orElseThrow());
    } else {
      boolean isRepeat =
          outcome.orThrow().streams().values().stream()
              .anyMatch(AppendOutcome.AlreadyAppended.class::isInstance);
      (isRepeat ? SpanOutcome.ALREADY_APPENDED : SpanOutcome.APPENDED).describe(span);
    }
  }

  private static AppendBatchInput withTrace(AppendBatchInput input, Map<String, String> trace) {
    List<NewEvent<?>> events =
        input.events().stream()
            .<NewEvent<?>>map(event -> TraceMetadata.with(event, trace))
            .toList();
    return new AppendBatchInput(input.streamId(), events, input.expectedVersion());
  }

  @Override
  public CompletionStage<ReadStreamResult> readStream(String streamId, ReadStreamOptions options) {
    return traceRead(streamId, () -> store.readStream(streamId, options));
  }

  @Override
  public CompletionStage<ReadStreamResult> readStream(
      String streamId, ReadStreamOptions options, long pageBytes) {
    return traceRead(streamId, () -> store.readStream(streamId, options, pageBytes));
  }

  private CompletionStage<ReadStreamResult> traceRead(
      String streamId, Supplier<CompletionStage<ReadStreamResult>> page) {
    return traceCall(
        "holdfast.read",
        streamId,
        page,
        (read, span) -> {
          span.setAttribute(SpanAttributes.EVENT_COUNT, (long) read.events().size());
          span.setAttribute(SpanAttributes.STREAM_VERSION, read.currentVersion());
        });
  }

  @Override
  public CompletionStage<Optional<StreamDomainEvent<?>>> readLastEvent(
      String streamId, ReadConsistency consistency) {
    return traceCall(
        "holdfast.read_last",
        streamId,
        () -> store.readLastEvent(streamId, consistency),
        (last, span) -> {
          span.setAttribute(SpanAttributes.EVENT_COUNT, last.isPresent() ? 1L : 0L);
          last.ifPresent(event -> span.setAttribute(SpanAttributes.EVENT_VERSION, event.version()));
        });
  }

  /**
   * {@inheritDoc}
   *
   * <p>Each run is a span. Its parent is the context that was current when the source was created.
   */
  @Override
  public Source<StreamDomainEvent<?>, NotUsed> streamEvents(
      String streamId, ReadStreamOptions options) {
    Context caller = parent.get();
    RunSpan<StreamDomainEvent<?>> spanPerRun =
        new RunSpan<>(() -> clientSpan("holdfast.stream", streamId).setParent(caller).startSpan());
    return store.streamEvents(streamId, options).via(spanPerRun);
  }

  /**
   * {@inheritDoc}
   *
   * <p>Each delivered event gets its own span. It has a link to the context of the event's append,
   * and no parent: the subscription itself is not a span, because it does not end.
   */
  @Override
  public Source<StreamDomainEvent<?>, NotUsed> subscribeToStream(
      String streamId, long fromVersion) {
    return store.subscribeToStream(streamId, fromVersion).map(this::traceDelivery);
  }

  /**
   * {@inheritDoc}
   *
   * <p>Each event is a span, as with {@link #subscribeToStream}.
   */
  @Override
  public Source<FeedEvent, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from) {
    return store.subscribeAll(filter, from).map(this::traceFeedDelivery);
  }

  private FeedEvent traceFeedDelivery(FeedEvent item) {
    StreamDomainEvent<?> event = traceDelivery(item.event());
    return new FeedEvent(event, item.offset(), item.last(), item.storedBytes());
  }

  /**
   * {@inheritDoc}
   *
   * <p>Each run is a span, as with {@link #streamEvents}.
   */
  @Override
  public Source<FeedEvent, NotUsed> readAll(FeedFilter filter, FeedOffset from) {
    Context caller = parent.get();
    RunSpan<FeedEvent> spanPerRun =
        new RunSpan<>(() -> span("holdfast.feed", SpanKind.CLIENT).setParent(caller).startSpan());
    return store.readAll(filter, from).via(spanPerRun);
  }

  private StreamDomainEvent<?> traceDelivery(StreamDomainEvent<?> event) {
    span("holdfast.event", SpanKind.CONSUMER)
        .setNoParent()
        .addLink(Span.fromContext(contextOf(event)).getSpanContext())
        .setAttribute(SpanAttributes.STREAM_ID, event.streamId())
        .setAttribute(SpanAttributes.EVENT_ID, event.id())
        .setAttribute(SpanAttributes.EVENT_TYPE, event.type())
        .setAttribute(SpanAttributes.EVENT_VERSION, event.version())
        .startSpan()
        .end();
    return event;
  }

  @Override
  public CompletionStage<Long> getStreamVersion(String streamId, ReadConsistency consistency) {
    return traceCall(
        "holdfast.version",
        streamId,
        () -> store.getStreamVersion(streamId, consistency),
        (version, span) -> span.setAttribute(SpanAttributes.STREAM_VERSION, version));
  }

  @Override
  public CompletionStage<Map<String, Long>> getStreamVersions(
      Collection<String> streamIds, ReadConsistency consistency) {
    requireNonNull(streamIds, "streamIds");
    return traceCall(
        span("holdfast.versions", SpanKind.CLIENT)
            .setAttribute(SpanAttributes.STREAM_COUNT, (long) streamIds.size()),
        () -> store.getStreamVersions(streamIds, consistency),
        (versions, span) -> {});
  }

  @Override
  public CompletionStage<Boolean> streamExists(String streamId, ReadConsistency consistency) {
    return traceCall(
        "holdfast.exists",
        streamId,
        () -> store.streamExists(streamId, consistency),
        (exists, span) -> {});
  }

  @Override
  public CompletionStage<StreamInfo> getStreamInfo(String streamId, ReadConsistency consistency) {
    return info("holdfast.info", streamId, () -> store.getStreamInfo(streamId, consistency));
  }

  @Override
  public CompletionStage<Void> saveSnapshot(StreamSnapshot<?> snapshot) {
    requireNonNull(snapshot, "snapshot");
    return traceCall(
        "holdfast.save_snapshot",
        snapshot.streamId(),
        () -> store.saveSnapshot(snapshot),
        (saved, span) -> span.setAttribute(SpanAttributes.STREAM_VERSION, snapshot.version()));
  }

  @Override
  public CompletionStage<Optional<StreamSnapshot<?>>> readSnapshot(
      StreamInfo stream, String name, int schemaVersion) {
    requireNonNull(stream, "stream");
    return traceCall(
        "holdfast.read_snapshot",
        stream.streamId(),
        () -> store.readSnapshot(stream, name, schemaVersion),
        (found, span) -> {});
  }

  @Override
  public CompletionStage<StreamInfo> truncateStream(String streamId, long beforeVersion) {
    return info("holdfast.truncate", streamId, () -> store.truncateStream(streamId, beforeVersion));
  }

  @Override
  public CompletionStage<StreamInfo> deleteStream(
      String streamId, ExpectedVersion expectedVersion) {
    return info("holdfast.delete", streamId, () -> store.deleteStream(streamId, expectedVersion));
  }

  @Override
  public CompletionStage<StreamInfo> closeStream(String streamId, ExpectedVersion expectedVersion) {
    return info("holdfast.close", streamId, () -> store.closeStream(streamId, expectedVersion));
  }

  @Override
  public CompletionStage<StreamInfo> setStreamMetadata(
      String streamId, StreamMetadata streamMetadata) {
    return info(
        "holdfast.set_metadata", streamId, () -> store.setStreamMetadata(streamId, streamMetadata));
  }

  private CompletionStage<StreamInfo> info(
      String name, String streamId, Supplier<CompletionStage<StreamInfo>> operation) {
    return traceCall(
        name,
        streamId,
        operation,
        (info, span) -> span.setAttribute(SpanAttributes.STREAM_VERSION, info.version()));
  }

  private <T> CompletionStage<T> traceCall(
      String name,
      String streamId,
      Supplier<CompletionStage<T>> operation,
      BiConsumer<T, Span> describe) {
    return traceCall(clientSpan(name, streamId), operation, describe);
  }

  private <T> CompletionStage<T> traceCall(
      SpanBuilder span, Supplier<CompletionStage<T>> operation, BiConsumer<T, Span> describe) {
    return OperationSpan.traced(
        span,
        parent.get(),
        context -> operation.get(),
        (value, started) -> {
          SpanOutcome.SUCCESS.describe(started);
          describe.accept(value, started);
        });
  }

  private SpanBuilder clientSpan(String name, String streamId) {
    return span(name, SpanKind.CLIENT).setAttribute(SpanAttributes.STREAM_ID, streamId);
  }

  private SpanBuilder span(String name, SpanKind kind) {
    return tracer.spanBuilder(name).setSpanKind(kind);
  }
}
