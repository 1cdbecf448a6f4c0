// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.writing;

import static io.holdfast.internal.eventstore.calls.Refusals.reject;

import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.MetadataJson;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.OperationOutcome;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.serialization.EventData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The caller's side of an append to one stream. It validates and serializes the events, sends them
 * to the stream's actor, retries until the outcome is certain or the time is up, and converts the
 * reply to an {@link AppendOutcome}.
 *
 * <p>Event ids serve as idempotency keys: the stream recognizes a retry by them. Ids are
 * <em>fresh</em> in the first attempt of the call that generated them. They cannot be stored yet,
 * so the stream may skip its search for duplicates. Thread-safe.
 *
 * @param retries the streams to send to, and the time that is left for retries
 * @param measurements {@code null} if nothing is measured
 */
public record StreamAppends(
    RetryWindow retries,
    EventCodec codec,
    StreamLimits limits,
    @Nullable Measurements measurements) {

  public CompletionStage<AppendOutcome> tryAppend(
      String streamId, List<? extends NewEvent<?>> events, ExpectedVersion expectedVersion) {
    long beganNanos = System.nanoTime();
    return withKeys(
        streamId,
        events,
        ready -> ready.append(streamId, events, expectedVersion, beganNanos),
        refused -> ended(AppendOutcome.of(refused), beganNanos));
  }

  /**
   * Loads the encryption keys that the payloads need, and then runs the append. Loading counts
   * against the append's timeout. If the node's queue of calls is full, the call is refused before
   * any work is done.
   *
   * @param append gets a copy of this object whose codec has the keys, with the remaining time
   * @param refused makes the result if the keys are missing or the queue is full; nothing was sent
   */
  <T> CompletionStage<T> withKeys(
      String streamId,
      List<? extends NewEvent<?>> events,
      Function<StreamAppends, CompletionStage<T>> append,
      Function<EventStoreException, T> refused) {
    Optional<StreamReply.Overloaded> full = retries.streams().calls().refuseIfFull();
    if (full.isPresent()) {
      return CompletableFuture.completedFuture(refused.apply(Refusals.of(streamId, full.get())));
    } else if (codec.encryption() == null) {
      return append.apply(this);
    }
    Moment began = retries.clocks().now();
    CompletableFuture<EventCodec> loading;
    try {
      loading = codec.toEncode(streamId, events).toCompletableFuture(); // Loads the keys.
    } catch (EventStoreException rejected) {
      return CompletableFuture.completedFuture(refused.apply(rejected));
    }
    String late = "the keys of their subjects were not read in time";
    Runnable giveUp = () -> loading.completeExceptionally(new TimeoutException(late));
    retries.clocks().onTimeout(loading, retries.timeout(), giveUp);
    return loading
        .handle((ready, failure) ->
            failure == null
                ? append.apply(new StreamAppends(retries.since(began), ready, limits, measurements))
                : CompletableFuture.completedFuture(
                    refused.apply(Refusals.notEncrypted(streamId, failure))))
        .thenCompose(Function.identity());
  }

  private CompletionStage<AppendOutcome> append(
      String streamId,
      List<? extends NewEvent<?>> events,
      ExpectedVersion expectedVersion,
      long beganNanos) {
    List<EventData> data;
    try {
      data = encode(streamId, events, expectedVersion);
    } catch (EventStoreException rejected) {
      return CompletableFuture.completedFuture(ended(AppendOutcome.of(rejected), beganNanos));
    }
    boolean generatedIds = events.stream().allMatch(event -> event.id() == null);
    long bytes = data.stream().mapToLong(EventData::sizeInBytes).sum();
    // Generated ids are fresh only in the first attempt. RepeatedAppends also recognizes a
    // duplicate whose payload is equal but was serialized to other bytes.
    RetryUntilCertain.Request<StreamReply.ToAppend> sendAttempt =
        (call, isRetry) ->
            new RepeatedAppends(retries.streams(), codec, call)
                .append(streamId, data, expectedVersion, /* freshIds= */ generatedIds && !isRetry);
    // Both kinds of failure are valid replies to an append, so they need no conversion.
    return RetryUntilCertain.<StreamReply.ToAppend>ask(
            streamId, bytes, sendAttempt, unknown -> unknown, unsent -> unsent, retries)
        .thenApply(answer -> outcome(streamId, events, data, null, generatedIds, answer.reply()))
        .thenApply(outcome -> ended(outcome, beganNanos));
  }

  /** Converts a reply for the caller. {@code transaction} is null in an append to one stream. */
  static AppendOutcome outcome(
      String streamId,
      List<? extends NewEvent<?>> events,
      List<EventData> data,
      @Nullable UUID transaction,
      boolean generatedIds,
      StreamReply.ToAppend reply) {
    List<StreamDomainEvent<?>> recorded = new ArrayList<>(data.size());
    if (reply instanceof StreamReply.Appended appended) {
      long versionBefore = appended.currentVersion() - data.size();
      for (int i = 0; i < data.size(); i++) {
        recorded.add(
            new StreamDomainEvent<>(
                data.get(i).id(),
                streamId,
                data.get(i).type(),
                versionBefore + i + 1,
                appended.timestampMillis(),
                events.get(i).payload(),
                events.get(i).metadata(),
                events.get(i).tags(),
                transaction,
                SubjectPayloads.subjectOf(data.get(i).payload())));
      }
      return new AppendOutcome.Appended(recorded, appended.currentVersion());
    } else if (reply instanceof StreamReply.AlreadyAppended already) {
      // This is a duplicate. Return the events as the earlier attempt or call stored them.
      for (int i = 0; i < data.size(); i++) {
        StreamReply.EventAt at = already.events().get(i);
        recorded.add(
            new StreamDomainEvent<>(
                data.get(i).id(),
                streamId,
                data.get(i).type(),
                at.version(),
                at.event().timestampMillis(),
                events.get(i).payload(),
                MetadataJson.read(at.event().data().metadata()),
                at.event().data().tags(),
                at.event().transactionId(),
                SubjectPayloads.subjectOf(at.event().data().payload())));
      }
      long version = recorded.get(recorded.size() - 1).version();
      // Generated ids are unique to this call, so its own earlier attempt stored them.
      return generatedIds
          ? new AppendOutcome.Appended(recorded, version)
          : new AppendOutcome.AlreadyAppended(recorded, version);
    }
    return AppendOutcome.of(Refusals.of(streamId, reply));
  }

  /** Measures the append's time, and returns its outcome unchanged. */
  AppendOutcome ended(AppendOutcome outcome, long beganNanos) {
    if (measurements != null) {
      long nanos = System.nanoTime() - beganNanos;
      measurements.completed(TimedOperation.APPEND, measured(outcome), nanos);
    }
    return outcome;
  }

  private static OperationOutcome measured(AppendOutcome outcome) {
    return switch (outcome) {
      case AppendOutcome.Stored _ -> OperationOutcome.SUCCESS;
      case AppendOutcome.Rejected _ -> OperationOutcome.REJECTED;
      case AppendOutcome.Conflict _ -> OperationOutcome.CONFLICT;
      case AppendOutcome.Unknown _ -> OperationOutcome.UNKNOWN;
      case AppendOutcome.Overloaded _, AppendOutcome.Unavailable _ -> OperationOutcome.UNAVAILABLE;
    };
  }

  /** Checks and serializes events. {@code reject} throws only if its check finds a problem. */
  List<EventData> encode(
      String streamId, List<? extends NewEvent<?>> events, ExpectedVersion expectedVersion) {
    reject(streamId, limits.checkStreamId(streamId));
    reject(streamId, limits.checkExpectedVersion(expectedVersion));
    List<EventData> data = new ArrayList<>(events.size());
    for (NewEvent<?> event : events) {
      data.add(codec.encode(streamId, event));
    }
    reject(streamId, limits.checkNamesAndSizes(data));
    return data;
  }
}
