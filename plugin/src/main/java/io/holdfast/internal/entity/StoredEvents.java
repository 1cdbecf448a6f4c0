// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.FailureKind;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The reads of stored events that a stream's actor needs. The actor keeps no events in memory, and
 * must not block, so all of them are asynchronous:
 *
 * <ul>
 *   <li>{@link #read} and {@link #compare} answer the caller themselves, while the actor goes on;
 *   <li>{@link #readRecent}, {@link #search} and {@link #expired} return facts for the actor's next
 *       decision.
 * </ul>
 *
 * <p>Each read ends at a version that the actor has acknowledged, so no takeover can remove its
 * events. A concurrent deletion can, however.
 */
final class StoredEvents {
  /** Commands wait while the actor searches for expired events, so one search ends here. */
  private static final int MAX_SKIPPED = 50_000;

  private final String streamId;
  private final StreamEntity.Environment environment;

  /** Bounds the sizes of the events, so that reads can choose their pages. The actor sets it. */
  private volatile SizeBound sizes = SizeBound.NONE;

  StoredEvents(String streamId, StreamEntity.Environment environment) {
    this.streamId = streamId;
    this.environment = environment;
  }

  SizeBound sizes() {
    return sizes;
  }

  void setSizes(SizeBound known) {
    sizes = known;
  }

  private CompletionStage<StreamReader.Page> readPage(
      StreamReader.Range range, int limit, long maxBytes) {
    return environment.reader().readStored(streamId, range.with(sizes), limit, maxBytes);
  }

  void read(StreamReply.Info info, StreamCommand.Read read) {
    EventStoreSettings settings = environment.settings();
    Optional<String> problem =
        settings.limits().checkRange(read.fromVersion(), OptionalLong.of(read.limit()));
    if (problem.isPresent()) {
      read.replyTo().tell(new StreamReply.Rejected(problem.get()));
      return;
    }
    StreamReader.Range range =
        KeptEvents.range(
            info,
            read.fromVersion(),
            read.toVersion(),
            read.reverse(),
            EventQuery.all(),
            environment.clock().instant());
    int limit = Math.min(read.limit(), settings.maxReadEvents());
    readPage(range, limit, settings.limits().maxBatchBytes())
        .whenComplete((page, failure) -> {
          StreamReply.ToRead reply =
              failure == null
                  ? new StreamReply.Page(
                      page.events().stream().map(StoredEvents::forReply).toList(),
                      page.continueFrom(),
                      info.version())
                  : refusal("the events could not be read", failure);
          read.replyTo().tell(reply);
        });
  }

  /**
   * Answers a possible duplicate, by comparing it with the events stored where its own would be.
   */
  void compare(PendingAppend append, StreamState.Compare retry, long streamVersion) {
    int count = append.events().size();
    long last = Math.min(retry.fromVersion() + count - 1, streamVersion);
    // Ample for a retry, whose events were written as one batch.
    long maxBytes = 2L * environment.settings().limits().maxBatchBytes();
    var versions = StreamReader.Range.of(retry.fromVersion(), last, /* reverse= */ false);
    readPage(versions, count, maxBytes)
        .whenComplete((page, failure) -> {
          StreamReply.ToAppend reply =
              failure == null
                  ? replyFromStored(append, retry, page.events(), streamVersion)
                  : refusal("whether the events are stored already could not be read", failure);
          append.replyTo().tell(reply);
        });
  }

  private static StreamReply.ToAppend replyFromStored(
      PendingAppend append, StreamState.Compare retry, List<VersionedEvent> stored, long version) {
    boolean isFirstDeleted = stored.isEmpty() || stored.get(0).version() != retry.fromVersion();
    // An earlier attempt of this call may have stored the events that are missing now. A conflict
    // would then be a false answer.
    if (isFirstDeleted && !append.earlier().isEmpty()) {
      return new StreamReply.Unavailable(
          "events were deleted while the append was compared with them");
    }
    return Duplicates.answer(
        append.events(),
        stored.stream().map(StoredEvents::forReply).toList(),
        append.expectedVersion(),
        version,
        retry.otherwise()); // the answer if none of the events is stored there
  }

  /**
   * Passes the events in the search's range to it, until one matches. The search keeps the result.
   */
  CompletionStage<Void> search(ConflictSearch search) {
    return environment.reader().visit(streamId, search.above() + 1, search.to(), search::visit);
  }

  /** The answer after a failed read. Nothing was written. */
  static StreamReply.ToAny refusal(String what, Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    return refusalFor(what + ": " + cause.getMessage(), cause);
  }

  /** The answer after any failure that has stored nothing. If data is damaged, it says that. */
  static StreamReply.ToAny refusalFor(String reason, Throwable cause) {
    return FailureKind.of(cause) == FailureKind.OVERLOAD
        ? new StreamReply.Overloaded(reason)
        : new StreamReply.Unavailable(Reason.of(cause, reason).encode());
  }

  private static StreamReply.EventAt forReply(VersionedEvent event) {
    return new StreamReply.EventAt(event.version(), event.event());
  }

  record KnownId(String id, long version, long timestampMillis) {}

  /** The ids that fall into the stream's window of recent ids, ordered by version. */
  CompletionStage<List<KnownId>> readRecent(long deletedTo, long version) {
    return collectRecent(new ArrayDeque<>(), deletedTo + 1, /* to= */ version, version);
  }

  /** Reads backwards, page by page, until an event is both too old and too far from the end. */
  private CompletionStage<List<KnownId>> collectRecent(
      Deque<KnownId> ids, long from, long to, long lastVersion) {
    EventStoreSettings settings = environment.settings();
    long now = environment.clock().millis();
    StreamReader.Range backwards = StreamReader.Range.of(from, to, /* reverse= */ true);
    return readPage(backwards, settings.recentIds().events(), settings.readBytes().page())
        .thenCompose(page -> {
          for (VersionedEvent event : page.events()) {
            long millis = event.event().timestampMillis();
            if (settings.recentIds().excludes(lastVersion - event.version(), millis, now)) {
              return CompletableFuture.completedFuture(List.copyOf(ids));
            }
            ids.addFirst(new KnownId(event.event().data().id(), event.version(), millis));
          }
          return page.continueFrom().isPresent()
              ? collectRecent(ids, from, page.continueFrom().getAsLong(), lastVersion)
              : CompletableFuture.completedFuture(List.copyOf(ids));
        });
  }

  /**
   * Events that {@code maxAge} no longer keeps.
   *
   * @param to the version of the last of them; at most that of the last deleted event if there is
   *     none
   * @param more whether there may be more after it
   */
  record Expired(long to, boolean more) {
    static final Expired NONE = new Expired(0, /* more= */ false);
  }

  /** Finds the oldest expired events, up to a limit. The next call finds more. */
  CompletionStage<Expired> expired(StreamReply.Info info) {
    long oldest = KeptEvents.oldestMillis(info.metadata(), environment.clock().instant());
    long last = Math.min(info.version(), info.deletedTo() + MAX_SKIPPED);
    var part =
        new StreamReader.Range(
            info.deletedTo() + 1, last, /* reverse= */ false, oldest, /* filter= */ null, sizes);
    return environment
        .reader()
        .afterExpired(streamId, part)
        .thenCompose(next -> expiredFrom(next, info.version(), oldest));
  }

  /** Reads one more page. All events before {@code from} are expired or deleted. */
  private CompletionStage<Expired> expiredFrom(long from, long to, long oldest) {
    var kept = StreamReader.Range.of(from, to, /* reverse= */ false);
    long maxBytes = environment.settings().readBytes().page();
    return readPage(kept, environment.reader().pageSize(), maxBytes)
        .thenApply(page -> {
          long expiredTo = from - 1;
          for (VersionedEvent event : page.events()) {
            if (event.event().timestampMillis() >= oldest) {
              return new Expired(expiredTo, /* more= */ false);
            }
            expiredTo = event.version();
          }
          return new Expired(expiredTo, page.continueFrom().isPresent());
        });
  }
}
