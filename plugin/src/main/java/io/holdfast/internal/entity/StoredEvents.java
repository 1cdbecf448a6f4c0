// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.FailureKind;
import io.holdfast.internal.SizeBound;
import io.holdfast.internal.Stages;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import java.util.ArrayList;
import java.util.Collections;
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
 * <p>Each read ends at a version that the actor has acknowledged. Those events are settled, so the
 * read needs no check of the last batch. But a deletion may overtake it.
 */
final class StoredEvents {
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
        .whenComplete(
            (page, failure) -> {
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

  /** Answers an append that may be a retry, from the events at the versions that it would have. */
  void compare(PendingAppend append, StreamState.Compare place, long streamVersion) {
    int count = append.events().size();
    long last = Math.min(place.fromVersion() + count - 1, streamVersion);
    readPage(
            StreamReader.Range.of(place.fromVersion(), last, /* reverse= */ false),
            count,
            // Ample for a retry, whose events were written as one batch.
            2L * environment.settings().limits().maxBatchBytes())
        .whenComplete(
            (page, failure) -> {
              StreamReply.ToAppend reply =
                  failure == null
                      ? replyFromStored(append, place, page.events(), streamVersion)
                      : refusal("whether the events are stored already could not be read", failure);
              append.replyTo().tell(reply);
            });
  }

  private static StreamReply.ToAppend replyFromStored(
      PendingAppend append, StreamState.Compare place, List<VersionedEvent> stored, long version) {
    boolean isFirstDeleted = stored.isEmpty() || stored.get(0).version() != place.fromVersion();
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
        place.otherwise());
  }

  /** Searches until an event matches or the range ends. */
  CompletionStage<Void> search(EventSearch search) {
    return environment.reader().visit(streamId, search.above() + 1, search.to(), search::visit);
  }

  /** The answer after a failed read. Nothing was written. */
  static StreamReply.ToAny refusal(String what, Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    return refusalFor(what + ": " + cause.getMessage(), cause);
  }

  /** The answer after any failure that has stored nothing; {@code reason} is its whole text. */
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
    return collectRecent(new ArrayList<>(), deletedTo + 1, /* to= */ version, version);
  }

  private CompletionStage<List<KnownId>> collectRecent(
      List<KnownId> youngestFirst, long from, long to, long lastVersion) {
    EventStoreSettings settings = environment.settings();
    long now = environment.clock().millis();
    return readPage(
            StreamReader.Range.of(from, to, /* reverse= */ true),
            settings.recentIds().events(),
            settings.readBytes().page())
        .thenCompose(
            page -> {
              for (VersionedEvent event : page.events()) {
                long millis = event.event().timestampMillis();
                if (settings.recentIds().excludes(lastVersion - event.version(), millis, now)) {
                  return oldestFirst(youngestFirst);
                }
                youngestFirst.add(new KnownId(event.event().data().id(), event.version(), millis));
              }
              return page.continueFrom().isPresent()
                  ? collectRecent(youngestFirst, from, page.continueFrom().getAsLong(), lastVersion)
                  : oldestFirst(youngestFirst);
            });
  }

  /**
   * Events that {@code maxAge} no longer keeps.
   *
   * @param to the version of the last of them; 0 if there is none
   * @param more whether there may be more after it
   */
  record Expired(long to, boolean more) {
    static final Expired NONE = new Expired(0, /* more= */ false);
  }

  /** Finds the expired events in one page. Nobody waits for the rest, so the next call finds it. */
  CompletionStage<Expired> expired(StreamReply.Info info) {
    long oldest = KeptEvents.oldestMillis(info.metadata(), environment.clock().instant());
    return readPage(
            StreamReader.Range.of(info.deletedTo() + 1, info.version(), /* reverse= */ false),
            environment.reader().pageSize(),
            environment.settings().readBytes().page())
        .thenApply(
            page -> {
              long expiredTo = 0;
              for (VersionedEvent event : page.events()) {
                if (event.event().timestampMillis() >= oldest) {
                  return new Expired(expiredTo, /* more= */ false);
                }
                expiredTo = event.version();
              }
              return new Expired(expiredTo, page.continueFrom().isPresent());
            });
  }

  private static CompletionStage<List<KnownId>> oldestFirst(List<KnownId> youngestFirst) {
    Collections.reverse(youngestFirst);
    return CompletableFuture.completedFuture(youngestFirst);
  }
}
