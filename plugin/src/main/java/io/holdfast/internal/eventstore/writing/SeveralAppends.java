// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.writing;

import static io.holdfast.internal.eventstore.calls.Refusals.ALL_STREAMS;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.protocol.AppendAll.Part;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.attempt.Call;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.writing.RepeatedAppends.Try;
import io.holdfast.serialization.EventData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Appends to several streams, all or none: checks and serializes the events, and tries until the
 * outcome is certain. {@link RepeatedAppends} sends each try as a transaction. Thread-safe.
 *
 * <p>{@link RetryUntilCertain} judges one reply, but each try of a transaction has one for each
 * stream. So it gets their {@link #summary}, and the caller gets the replies of the last try.
 */
public record SeveralAppends(StreamAppends appends) {
  /** First loads the keys that encrypt the payloads. If that is refused, nothing is sent. */
  public CompletionStage<AppendAllOutcome> tryAppendAll(AppendToStreams input) {
    long began = System.nanoTime();
    return appends.withKeys(
        ALL_STREAMS,
        input.batches().stream().<NewEvent<?>>flatMap(batch -> batch.events().stream()).toList(),
        copyWithKeys -> new SeveralAppends(copyWithKeys).encodeAndSend(input, began),
        reason -> unsent(withStreamId(input, reason), began));
  }

  private AppendAllOutcome unsent(EventStoreException reason, long began) {
    return measured(refused(List.of((AppendOutcome.Failed) AppendOutcome.of(reason))), began);
  }

  /**
   * The payloads of all streams are serialized together, so a rejection does not name a stream.
   * Encoding them stream by stream finds it. The result is never sent, because it is not encrypted.
   */
  private EventStoreException withStreamId(AppendToStreams input, EventStoreException reason) {
    if (reason instanceof RejectedException) {
      try {
        var _ = encodeParts(input);
      } catch (EventStoreException known) {
        return known;
      }
    }
    return reason;
  }

  private CompletionStage<AppendAllOutcome> encodeAndSend(AppendToStreams input, long began) {
    List<Part> parts;
    try {
      parts = encodeParts(input);
    } catch (EventStoreException rejected) {
      return CompletableFuture.completedFuture(unsent(rejected, began));
    }
    boolean generatedIds =
        input.batches().stream()
            .flatMap(batch -> batch.events().stream())
            .allMatch(event -> event.id() == null);
    return tryUntilCertain(parts, generatedIds)
        .thenApply(last -> measured(outcome(input, parts, last, generatedIds), began));
  }

  /** Returns the last try. If it is unknown or none was answered, only the first stream replies. */
  private CompletionStage<Try> tryUntilCertain(List<Part> parts, boolean generatedIds) {
    long bytes =
        parts.stream().flatMap(p -> p.events().stream()).mapToLong(EventData::sizeInBytes).sum();
    Try noneAnswered = new Try(UUID.randomUUID(), Map.of());
    AtomicReference<Try> lastTry = new AtomicReference<>(noneAnswered);
    Moment began = appends.retries().clocks().now();
    RetryUntilCertain.Request<StreamReply.ToAppend> tryOnce =
        (call, repeated) ->
            tryUntilAnswered(parts, /* freshIds= */ generatedIds && !repeated, call, began)
                .thenApply(tried -> {
                  lastTry.set(tried);
                  return summary(tried.replies());
                });
    String firstStream = parts.get(0).streamId();
    // The two lambdas only widen the types of the replies that the retry loop makes itself.
    return RetryUntilCertain.<StreamReply.ToAppend>ask(
            firstStream, bytes, tryOnce, unknown -> unknown, unsent -> unsent, appends.retries())
        .thenApply(answer -> {
          Try last = requireNonNull(lastTry.get());
          return answer.reply() instanceof StreamReply.Unknown || last.equals(noneAnswered)
              ? new Try(last.transaction(), Map.of(firstStream, answer.reply()))
              : last;
        });
  }

  /**
   * Retries while a stream is unresponsive and the call has time. Such a try stores nothing, so it
   * leaves no doubt.
   */
  private CompletionStage<Try> tryUntilAnswered(
      List<Part> parts, boolean freshIds, Call call, Moment began) {
    RetryWindow window = appends.retries();
    return new RepeatedAppends(window.streams(), appends.codec(), call)
        .appendAll(parts, freshIds)
        .thenCompose(tried -> {
          Duration backoff = Backoff.OF_WRITES.jittered(1);
          boolean retries =
              Set.copyOf(tried.replies().values()).equals(Set.of(Streams.UNANSWERED_PART))
                  && window.clocks().remaining(window.timeout(), began).compareTo(backoff) > 0
                  && !window.streams().hasEnded();
          return retries
              ? window
                  .clocks()
                  .pause(backoff)
                  .thenCompose(later -> tryUntilAnswered(parts, freshIds, call, began))
              : CompletableFuture.completedFuture(tried);
        });
  }

  private List<Part> encodeParts(AppendToStreams input) {
    List<AppendBatchInput> all = new ArrayList<>(input.batches());
    input.checks().forEach((id, check) -> all.add(new AppendBatchInput(id, List.of(), check)));
    Optional<String> problem =
        StreamLimits.checkStreams(all.stream().map(AppendBatchInput::streamId).toList());
    if (problem.isPresent()) {
      throw new RejectedException(ALL_STREAMS, problem.get());
    }
    List<Part> parts = new ArrayList<>();
    for (AppendBatchInput batch : all) {
      var events = appends.encode(batch.streamId(), batch.events(), batch.expectedVersion());
      parts.add(new Part(batch.streamId(), events, batch.expectedVersion()));
    }
    return parts;
  }

  /** One answer for all: that of a stream whose events are not, or perhaps not, stored. */
  private static StreamReply.ToAppend summary(Map<String, StreamReply.ToAppend> replies) {
    // Stands for "all are stored"; nobody reads its numbers.
    StreamReply.ToAppend summary = new StreamReply.Appended(0, 0);
    for (StreamReply.ToAppend reply : replies.values()) {
      if (reply instanceof StreamReply.Unknown) {
        return reply;
      } else if (!isStored(reply)) {
        summary = reply;
      }
    }
    return summary;
  }

  private static boolean isStored(StreamReply.ToAppend reply) {
    return reply instanceof StreamReply.Appended || reply instanceof StreamReply.AlreadyAppended;
  }

  private static AppendAllOutcome outcome(
      AppendToStreams input, List<Part> parts, Try last, boolean generatedIds) {
    Map<String, AppendOutcome.Stored> stored = new LinkedHashMap<>();
    List<AppendOutcome.Failed> refused = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      String id = part.streamId();
      StreamReply.ToAppend reply = last.replies().get(id);
      if (reply == null) { // For example, a check has no reply unless it fails.
        continue;
      }
      AppendOutcome outcome;
      if (isStored(reply)) {
        var given = input.batches().get(i).events(); // Part i is batch i; the checks come last.
        UUID transaction = last.transaction();
        outcome = StreamAppends.outcome(id, given, part.events(), transaction, generatedIds, reply);
      } else {
        outcome = AppendOutcome.of(Refusals.of(id, reply));
      }
      if (outcome instanceof AppendOutcome.Stored done) {
        stored.put(id, done);
      } else {
        refused.add((AppendOutcome.Failed) outcome);
      }
    }
    return refused.isEmpty() ? new AppendAllOutcome.Stored(stored) : refused(refused);
  }

  /** Has the first stream's exception. If that is a conflict, its message lists all refusals. */
  static AppendAllOutcome refused(List<AppendOutcome.Failed> streams) {
    EventStoreException first = streams.get(0).exception();
    if (streams.size() == 1 || !(first instanceof ConcurrencyException conflict)) {
      return new AppendAllOutcome.Failed(first, streams);
    }
    List<String> all = streams.stream().map(one -> one.exception().getMessage()).toList();
    return new AppendAllOutcome.Failed(
        new ConcurrencyException(
            conflict.streamId(),
            conflict.expected(),
            conflict.actualVersion(),
            "%s streams do not fit: %s".formatted(all.size(), String.join("; ", all)),
            conflict.conflictCause()),
        streams);
  }

  /** Measures the append as one, whatever its streams. Only the kind of the outcome counts. */
  private AppendAllOutcome measured(AppendAllOutcome outcome, long began) {
    appends.ended(
        outcome instanceof AppendAllOutcome.Failed refused
            ? refused.streams().get(0)
            : new AppendOutcome.Appended(List.of(), 0),
        began);
    return outcome;
  }
}
