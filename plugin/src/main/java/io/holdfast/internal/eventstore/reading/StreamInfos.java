// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.entity.SizedQuery;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.memory.SizeBound;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the actors of streams for their versions, closed flags and metadata, within the node's limit
 * on concurrent calls. A refusal or a missing reply becomes an exception of the public API.
 * Thread-safe.
 */
public record StreamInfos(Streams streams) {
  private static final int MAX_CONCURRENT_QUERIES_PER_CALL = 64;

  /**
   * A successful answer of a stream's actor, or its <em>preview</em>, with the size of the rows.
   *
   * @param info the stream's version, deletions, closed flag and metadata
   * @param sizes an upper bound for the size of its rows, by which a read reserves memory
   * @param isPreviewSettled whether no takeover could remove the events that the preview named, so
   *     that a read which began with the preview may be used
   */
  record Sized(StreamReply.Info info, SizeBound sizes, boolean isPreviewSettled) {
    static Sized of(String streamId, SizedQuery.Answer answer) {
      if (answer.reply() instanceof StreamReply.Info info) {
        return new Sized(info, answer.sizes(), answer.isPreviewSettled());
      }
      throw Refusals.of(streamId, answer.reply());
    }
  }

  public CompletionStage<StreamReply.Info> info(String streamId, ReadConsistency consistency) {
    return sized(streamId, consistency).thenApply(Sized::info);
  }

  CompletionStage<Sized> sized(String streamId, ReadConsistency consistency) {
    return ask(streamId, consistency, /* onPreview= */ null);
  }

  /** A linearizable query may first pass its probable answer to {@code onPreview}. */
  CompletionStage<Sized> sized(
      String streamId, ReadConsistency consistency, Consumer<Sized> onPreview) {
    return consistency == ReadConsistency.OWNER
        ? sized(streamId, consistency)
        : ask(streamId, consistency, preview -> onPreview.accept(Sized.of(streamId, preview)));
  }

  private CompletionStage<Sized> ask(
      String streamId,
      ReadConsistency consistency,
      @Nullable Consumer<SizedQuery.Answer> onPreview) {
    return streams
        .calls()
        .query(timeLeft -> streams.sizedInfo(streamId, consistency, timeLeft, onPreview))
        .handle((answer, failure) -> {
          if (failure != null) {
            throw noAnswer(streamId, Stages.unwrap(failure));
          }
          return Sized.of(streamId, answer);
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
  public CompletionStage<Map<String, Long>> versions(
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
        .thenCompose(infos -> {
          infos.forEach((id, info) -> found.put(id, info.version()));
          return ids.hasNext()
              ? versions(ids, consistency, found)
              : CompletableFuture.completedFuture(found);
        });
  }

  /**
   * The stream as a read has found it. If events were deleted during the read, it asks again: only
   * the actor knows whether they were truncated. It may then name a later deletion, so the caller
   * must drop the events before the first version.
   *
   * @param before the stream when the read began
   * @param deletedTo the last version that the read has found deleted; 0 for none
   * @param expiredTo the last version that it has passed over for its age; 0 for none
   */
  CompletionStage<StreamInfo> afterRead(
      String streamId, StreamReply.Info before, long deletedTo, long expiredTo) {
    if (deletedTo <= before.deletedTo()) {
      return CompletableFuture.completedFuture(described(streamId, before, expiredTo));
    }
    return info(streamId, ReadConsistency.LINEARIZABLE)
        .thenApply(now ->
            new StreamReply.Info(
                before.version(),
                Math.min(Math.max(deletedTo, now.deletedTo()), before.version()),
                before.closed(),
                before.metadata(),
                before.metadataRevision(),
                now.truncated(),
                before.limitsTruncate()))
        .thenApply(after -> described(streamId, after, expiredTo));
  }

  public static StreamInfo described(String streamId, StreamReply.Info info) {
    return described(streamId, info, /* expiredTo= */ 0);
  }

  private static StreamInfo described(String streamId, StreamReply.Info info, long expiredTo) {
    return new StreamInfo(
        streamId,
        info.version(),
        KeptEvents.firstVersion(info),
        info.closed(),
        info.metadata(),
        KeptEvents.truncatedTo(info, expiredTo));
  }
}
