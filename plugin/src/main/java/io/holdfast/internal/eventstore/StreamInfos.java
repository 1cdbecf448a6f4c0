// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.SizeBound;
import io.holdfast.internal.Stages;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.entity.Streams;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** Asks streams for their versions, closed flags and metadata. Thread-safe. */
record StreamInfos(Streams streams) {
  private static final int MAX_CONCURRENT_QUERIES_PER_CALL = 64;

  /** A stream's state, and what is known of its rows. */
  record Sized(StreamReply.Info info, SizeBound sizes) {}

  CompletionStage<StreamReply.Info> info(String streamId, ReadConsistency consistency) {
    return sized(streamId, consistency).thenApply(Sized::info);
  }

  CompletionStage<Sized> sized(String streamId, ReadConsistency consistency) {
    return streams
        .calls()
        .query(timeLeft -> streams.sizedInfo(streamId, consistency, timeLeft))
        .handle(
            (answer, failure) -> {
              if (failure != null) {
                throw noAnswer(streamId, Stages.unwrap(failure));
              } else if (answer.reply() instanceof StreamReply.Info info) {
                return new Sized(info, answer.sizes());
              }
              throw Refusals.of(streamId, answer.reply());
            });
  }

  private static EventStoreException noAnswer(String streamId, Throwable failure) {
    return new UnavailableException(
        streamId,
        failure instanceof TimeoutException
            ? "stream '%s' gave no answer in time".formatted(streamId)
            : "stream '%s' could not be asked: %s".formatted(streamId, failure.getMessage()),
        failure);
  }

  /** The versions of the streams, in their order. */
  CompletionStage<Map<String, Long>> versions(
      Collection<String> streamIds, ReadConsistency consistency) {
    return versions(streamIds.iterator(), consistency, new LinkedHashMap<>());
  }

  private CompletionStage<Map<String, Long>> versions(
      Iterator<String> ids, ReadConsistency consistency, Map<String, Long> found) {
    List<String> asked = new ArrayList<>();
    while (ids.hasNext() && asked.size() < MAX_CONCURRENT_QUERIES_PER_CALL) {
      asked.add(ids.next());
    }
    return Stages.resultsByItem(asked, id -> info(id, consistency))
        .thenCompose(
            infos -> {
              infos.forEach((id, info) -> found.put(id, info.version()));
              return ids.hasNext()
                  ? versions(ids, consistency, found)
                  : CompletableFuture.completedFuture(found);
            });
  }

  static StreamInfo described(String streamId, StreamReply.Info info) {
    return new StreamInfo(
        streamId, info.version(), KeptEvents.firstVersion(info), info.closed(), info.metadata());
  }
}
