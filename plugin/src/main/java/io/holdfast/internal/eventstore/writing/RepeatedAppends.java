// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.writing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.AppendAll.Part;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.attempt.Call;
import io.holdfast.internal.entity.Reason;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.encryption.SubjectEncryption;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializedPayload;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends one attempt of an append, and makes sure that a retry is recognized as a duplicate even if
 * its payloads were serialized to different bytes:
 *
 * <ol>
 *   <li>Event e1 is stored with the set [a, b]. A retry from another process has it as [b, a].
 *   <li>The stream's actor cannot decrypt or deserialize, so it reports a conflict: e1 differs.
 *   <li>This class reads the stored e1, and finds that both {@linkplain PayloadMeaning mean the
 *       same}.
 *   <li>It sends the append again with the stored bytes, and the stream recognizes the retry.
 * </ol>
 *
 * <p>If the comparison replaces no payload, the conflict is real, and the first answer stands. With
 * {@code freshIds}, the ids were generated just now, so they cannot be stored yet and need no
 * comparison.
 */
record RepeatedAppends(Streams streams, EventCodec codec, Call call) {
  /**
   * The most bytes that one comparison reads. Further events conflict again, and are compared next.
   */
  private static final int PAGE_BYTES = 1 << 20;

  /** One try of a transaction, and the answers to it. */
  record Try(UUID transaction, Map<String, StreamReply.ToAppend> replies) {}

  /** As {@link Streams#append}. */
  CompletionStage<StreamReply.ToAppend> append(
      String streamId, List<EventData> events, ExpectedVersion expected, boolean freshIds) {
    CompletionStage<StreamReply.ToAppend> sent =
        streams.append(streamId, events, expected, freshIds, call);
    if (freshIds) {
      return sent;
    }
    return sent.thenCompose(reply ->
        reply instanceof StreamReply.Conflict
            ? afterComparison(
                withStoredBytes(streamId, events, reply),
                next -> next.equals(events) ? sent : append(streamId, next, expected, freshIds),
                RepeatedAppends::notCompared)
            : sent);
  }

  /** As {@link Streams#appendAll}, with a new transaction. */
  CompletionStage<Try> appendAll(List<Part> parts, boolean freshIds) {
    UUID transaction = UUID.randomUUID();
    CompletionStage<Try> sent =
        streams
            .appendAll(parts, transaction, freshIds, call)
            .thenApply(all -> new Try(transaction, all));
    if (freshIds) {
      return sent;
    }
    return sent.thenCompose(tried ->
        tried.replies().values().stream().anyMatch(StreamReply.Conflict.class::isInstance)
            ? afterComparison(
                withStoredBytes(parts, tried.replies()),
                next -> next.equals(parts) ? sent : appendAll(next, freshIds),
                failure -> new Try(transaction, partsNotCompared(parts, failure)))
            : sent);
  }

  private static Map<String, StreamReply.ToAppend> partsNotCompared(
      List<Part> parts, Throwable failure) {
    Optional<String> damaged = DamageException.in(failure).flatMap(DamageException::persistenceId);
    String blamed = damaged.orElse(parts.get(0).streamId()); // A refusal must name some stream.
    return Map.of(blamed, notCompared(failure));
  }

  /** A comparison that fails must not end in a conflict, because the events may be stored. */
  private static <T, R> CompletionStage<R> afterComparison(
      CompletionStage<T> compared,
      Function<T, CompletionStage<R>> resendIfChanged,
      Function<Throwable, R> asUnavailable) {
    return compared
        .handle((next, failure) ->
            failure == null
                ? resendIfChanged.apply(next)
                : completedFuture(asUnavailable.apply(Stages.unwrap(failure))))
        .thenCompose(Function.identity());
  }

  private static StreamReply.ToAppend notCompared(Throwable failure) {
    return new StreamReply.Unavailable(
        Reason.of(failure, "whether the events are stored already could not be read: " + failure)
            .encode());
  }

  private CompletionStage<List<Part>> withStoredBytes(
      List<Part> parts, Map<String, StreamReply.ToAppend> replies) {
    return Stages.results(
        parts,
        part ->
            withStoredBytes(part.streamId(), part.events(), replies.get(part.streamId()))
                .thenApply(events -> new Part(part.streamId(), events, part.expectedVersion())));
  }

  /** The events, each with its stored payload if that means the same. Otherwise it is unchanged. */
  private CompletionStage<List<EventData>> withStoredBytes(
      String streamId, List<EventData> events, StreamReply.@Nullable ToAppend reply) {
    if (!(reply instanceof StreamReply.Conflict conflict
        && Reason.decode(conflict.reason()) instanceof Reason.Differs differs)) {
      return completedFuture(events);
    }
    // The conflict names the first event that differs. The others may be stored after it.
    long to = Math.min(conflict.actualVersion(), differs.version() + events.size() - 1);
    StreamReader.Range range = StreamReader.Range.of(differs.version(), to, /* reverse= */ false);
    return streams
        .stored()
        .readPage(streamId, range, events.size(), PAGE_BYTES)
        .thenCompose(page -> {
          Map<String, EventData> stored = new HashMap<>();
          page.events().forEach(one -> stored.put(one.event().data().id(), one.event().data()));
          return serializerWithKeys(Stream.concat(events.stream(), stored.values().stream()))
              .thenApply(serializer ->
                  events.stream()
                      .map(event -> asStored(serializer, event, stored.get(event.id())))
                      .toList());
        });
  }

  private CompletionStage<EventSerializer> serializerWithKeys(Stream<EventData> events) {
    SubjectEncryption encryption = codec.encryption();
    List<SerializedPayload> payloads = events.map(EventData::payload).toList();
    return encryption == null ? completedFuture(codec.serializer()) : encryption.toRead(payloads);
  }

  private static EventData asStored(
      EventSerializer serializer, EventData sent, @Nullable EventData stored) {
    return stored != null
            && stored.type().equals(sent.type())
            && PayloadMeaning.isSame(serializer, sent.type(), stored.payload(), sent.payload())
        ? new EventData(sent.id(), sent.type(), stored.payload(), sent.metadata(), sent.tags())
        : sent;
  }
}
