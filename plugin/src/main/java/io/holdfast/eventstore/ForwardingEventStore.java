// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.eventstore.StoreInternals;
import io.holdfast.serialization.EventSerializer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The base class for a wrapper of an event store. It forwards every call to its delegate, including
 * methods that later releases add. Override {@link #onAppend} to check, change or observe all
 * appends. Subclasses must be thread-safe, and must not block.
 *
 * <p>Command services, subscriptions and workflows find Holdfast's store through {@link #delegate}.
 * They refuse any other kind of wrapper with an {@link IllegalArgumentException}, and also a
 * subclass that overrides one of the append methods. Typed streams refuse such a subclass, too.
 *
 * <p>Short forms, such as {@link #readStream(String)}, call the methods that this class declares.
 * Override both other forms of {@code readStream}: typed streams and deciders read pages. If you
 * change events, keep their tags and their {@linkplain StreamDomainEvent#subject subjects}.
 */
// No method is final, because frameworks make their proxies by subclassing.
public abstract class ForwardingEventStore implements EventStore {
  private final EventStore delegate;

  /** Sends an append on to the delegate. */
  @FunctionalInterface
  public interface Append {
    /** For a call that appends to one stream, the input must have one batch and no checks. */
    CompletionStage<AppendAllOutcome> send(AppendToStreams input);
  }

  protected ForwardingEventStore(EventStore delegate) {
    this.delegate = requireNonNull(delegate, "delegate");
  }

  /** The wrapped store. */
  public EventStore delegate() {
    return delegate;
  }

  /**
   * A wrapper of the same class around another view of the delegate, such as one with a timeout. It
   * must share the state of this wrapper.
   */
  public abstract ForwardingEventStore withDelegate(EventStore view);

  /**
   * Runs around each append, whichever method was called. An append to one stream has one batch. A
   * command service calls it for each attempt, with the events of one command or transaction.
   *
   * <p>An exception fails only this append. An {@link EventStoreException} becomes an outcome for
   * the callers of {@code tryAppend} and {@code tryAppendAll}.
   *
   * <p>This method cannot refuse an append that {@code next} stores. Such a refusal, for example
   * the conflict of a second append, is logged, and the caller gets the outcome of {@code next}. If
   * {@code next} got other streams or fewer events, the outcome is unknown. Other exceptions reach
   * the caller, but no command is decided again. After a refusal, {@code next} sends nothing.
   *
   * @param next call it at most once, with this input or a changed one. Do not send the caller's
   *     events in any other way: a refusal would then count although they are stored
   */
  public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams input, Append next) {
    return next.send(input);
  }

  /**
   * This wrapper with whatever it needs from the current thread, such as a user or a span. A
   * command service calls this method on the caller's thread, and then uses the result on any
   * thread.
   */
  public ForwardingEventStore forCaller() {
    return this;
  }

  /**
   * Whether the waiting commands of a busy stream may share an append or a commit; false by
   * default. {@link #onAppend} still sees each command separately. If it does not forward a command
   * immediately, with the same stream, condition and number of events, the shared append is
   * rejected, and its commands are tried in smaller groups.
   *
   * <p>The advice of a {@linkplain ProxyTargets proxy} below this wrapper may get the events of all
   * commands in one batch. If that could do harm, return {@link #delegateAllowsSharedAppends}.
   */
  public boolean allowsSharedAppends() {
    return false;
  }

  /** Whether commands could share an append without this wrapper. */
  protected boolean delegateAllowsSharedAppends() {
    return delegate() instanceof ForwardingEventStore wrapper
        ? wrapper.allowsSharedAppends()
        : delegate() instanceof StoreInternals;
  }

  /**
   * Whether an {@link EventSearch} or a {@link CloudEventExport} may read the delegate directly;
   * false by default, which rejects them. Return true only if this wrapper neither hides nor
   * changes events when they are read.
   */
  public boolean allowsSearch() {
    return false;
  }

  @Override
  public EventStore withTimeout(Duration timeout) {
    return withDelegate(delegate.withTimeout(timeout));
  }

  @Override
  public <T> CompletionStage<AppendResult<T>> append(AppendEventInput<T> input) {
    return new ForwardedAppends(this).append(requireNonNull(input, "input"));
  }

  @Override
  public CompletionStage<AppendBatchResult> appendBatch(AppendBatchInput input) {
    return new ForwardedAppends(this).appendBatch(requireNonNull(input, "input"));
  }

  @Override
  public CompletionStage<AppendOutcome> tryAppend(AppendEventInput<?> input) {
    return new ForwardedAppends(this).tryAppend(requireNonNull(input, "input"));
  }

  @Override
  public CompletionStage<AppendOutcome> tryAppend(AppendBatchInput input) {
    return new ForwardedAppends(this).tryAppend(requireNonNull(input, "input"));
  }

  @Override
  public CompletionStage<Map<String, AppendBatchResult>> appendAll(AppendToStreams input) {
    return new ForwardedAppends(this).appendAll(requireNonNull(input, "input"));
  }

  @Override
  public CompletionStage<AppendAllOutcome> tryAppendAll(AppendToStreams input) {
    return new ForwardedAppends(this).tryAppendAll(requireNonNull(input, "input"));
  }

  @Override
  public Optional<EventSerializer> serializer() {
    return delegate.serializer();
  }

  @Override
  public CompletionStage<Void> ready() {
    return delegate.ready();
  }

  @Override
  public CompletionStage<ReadStreamResult> readStream(String streamId, ReadStreamOptions options) {
    return delegate.readStream(streamId, options);
  }

  @Override
  public CompletionStage<ReadStreamResult> readStream(
      String streamId, ReadStreamOptions options, long pageBytes) {
    return delegate.readStream(streamId, options, pageBytes);
  }

  @Override
  public Source<StreamDomainEvent<?>, NotUsed> streamEvents(
      String streamId, ReadStreamOptions options) {
    return delegate.streamEvents(streamId, options);
  }

  @Override
  public Source<StreamDomainEvent<?>, NotUsed> subscribeToStream(
      String streamId, long fromVersion) {
    return delegate.subscribeToStream(streamId, fromVersion);
  }

  @Override
  public Source<FeedEvent, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from) {
    return delegate.subscribeAll(filter, from);
  }

  @Override
  public Source<FeedEvent, NotUsed> readAll(FeedFilter filter, FeedOffset from) {
    return delegate.readAll(filter, from);
  }

  @Override
  public CompletionStage<FeedOffset> findOffset(FeedOffset from) {
    return delegate.findOffset(from);
  }

  @Override
  public CompletionStage<Optional<Instant>> findLatest(
      FeedFilter filter, Instant before, int events) {
    return delegate.findLatest(filter, before, events);
  }

  @Override
  public CompletionStage<Optional<StreamDomainEvent<?>>> readLastEvent(
      String streamId, ReadConsistency consistency) {
    return delegate.readLastEvent(streamId, consistency);
  }

  @Override
  public CompletionStage<Long> getStreamVersion(String streamId, ReadConsistency consistency) {
    return delegate.getStreamVersion(streamId, consistency);
  }

  @Override
  public CompletionStage<Map<String, Long>> getStreamVersions(
      Collection<String> streamIds, ReadConsistency consistency) {
    return delegate.getStreamVersions(streamIds, consistency);
  }

  @Override
  public CompletionStage<Boolean> streamExists(String streamId, ReadConsistency consistency) {
    return delegate.streamExists(streamId, consistency);
  }

  @Override
  public CompletionStage<StreamInfo> getStreamInfo(String streamId, ReadConsistency consistency) {
    return delegate.getStreamInfo(streamId, consistency);
  }

  @Override
  public CompletionStage<Void> saveSnapshot(StreamSnapshot<?> snapshot) {
    return delegate.saveSnapshot(snapshot);
  }

  @Override
  public CompletionStage<Optional<StreamSnapshot<?>>> readSnapshot(
      StreamInfo stream, String name, int schemaVersion) {
    return delegate.readSnapshot(stream, name, schemaVersion);
  }

  @Override
  public CompletionStage<StreamInfo> truncateStream(String streamId, long beforeVersion) {
    return delegate.truncateStream(streamId, beforeVersion);
  }

  @Override
  public CompletionStage<StreamInfo> deleteStream(
      String streamId, ExpectedVersion expectedVersion) {
    return delegate.deleteStream(streamId, expectedVersion);
  }

  @Override
  public CompletionStage<StreamInfo> closeStream(String streamId, ExpectedVersion expectedVersion) {
    return delegate.closeStream(streamId, expectedVersion);
  }

  @Override
  public CompletionStage<StreamInfo> setStreamMetadata(String streamId, StreamMetadata metadata) {
    return delegate.setStreamMetadata(streamId, metadata);
  }

  @Override
  public Subjects subjects() {
    return delegate.subjects();
  }

  /**
   * Wrappers of one class around views of one store are equal, so they share their subscriptions.
   */
  @Override
  @SuppressWarnings("EqualsGetClass")
  public boolean equals(@Nullable Object other) {
    return other instanceof ForwardingEventStore view
        && view.getClass() == getClass()
        && Objects.equals(view.delegate(), delegate());
  }

  @Override
  public int hashCode() {
    return delegate().hashCode();
  }
}
