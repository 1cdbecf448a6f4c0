// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.reserved.ParkedEventsKeys;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Discards parked events, and records why an event has lost its rows in Cassandra. Thread-safe.
 *
 * <p>A handler with transactions also lists its parked events in its own database. If that lists
 * event 7 and there is no row, either a restore has undone the replay of 7, or 7 was discarded. So
 * a discard first stores a <em>resolution</em> for 7. The instance drops a resolved event from the
 * list, and has any other one replayed. The command-line tool does not know the handler, so each
 * discard stores a resolution.
 */
public record Resolutions(ParkedRows rows) {
  /** Removes an event, if it is parked. */
  public CompletionStage<Void> discard(ParkedEvent event, DiscardMeaning meaning) {
    return rows.rowsOf(event)
        .thenCompose(found ->
            found.isEmpty()
                ? completedFuture(null)
                : store(event, attemptsOf(meaning), "discarded")
                    .thenCompose(done -> rows.removeRows(found)));
  }

  private static int attemptsOf(DiscardMeaning meaning) {
    return switch (meaning) {
      case REFUSED -> ParkedEventsKeys.REFUSED;
      case NEVER_MIND -> ParkedEventsKeys.NEVER_MIND;
    };
  }

  /**
   * The latest discard counts, because an operator may repeat a failed one with another meaning.
   */
  public CompletionStage<Optional<DiscardMeaning>> meaningOf(String stream, long version) {
    return ofStream(stream, version, version)
        .thenApply(found ->
            found.stream()
                .max(Comparator.comparing(ParkedEvent::parkedAt))
                .flatMap(Resolutions::meaningIn));
  }

  private static Optional<DiscardMeaning> meaningIn(ParkedEvent resolution) {
    return Stream.of(DiscardMeaning.values())
        .filter(meaning -> attemptsOf(meaning) == resolution.attempts())
        .findAny();
  }

  /** Resolves an event whose replay could not change the list, until the instance has done that. */
  public CompletionStage<Void> addReplayed(ParkedEvent event) {
    return store(event, ParkedEventsKeys.REPLAYED, "replayed");
  }

  /** Removes the resolutions of replays among these. Those of discards must outlast a restore. */
  public CompletionStage<Void> removeReplayed(List<ParkedEvent> resolutions) {
    List<ParkedEvent> replayed =
        resolutions.stream()
            .filter(resolution -> resolution.attempts() == ParkedEventsKeys.REPLAYED)
            .toList();
    return Stages.tryEach(replayed, resolution -> rows.removeRows(List.of(resolution)));
  }

  private CompletionStage<Void> store(ParkedEvent event, int attempts, String reason) {
    return rows.store()
        .park(
            rows.name(),
            new ParkedEvent(
                ParkedEventsKeys.PARTITION,
                event.streamId(),
                event.version(),
                FeedOffset.beginning(),
                attempts,
                reason,
                Instant.now(),
                /* generation= */ SubscriptionStore.newOwner()));
  }

  public CompletionStage<Boolean> isResolved(String stream, long version) {
    return ofStream(stream, version, version).thenApply(found -> !found.isEmpty());
  }

  /**
   * Must be called before a replay or a rebuild removes the event's row. Otherwise a resolution
   * from before an earlier rebuild could remain, and after a restore the event would count as
   * discarded.
   */
  public CompletionStage<Void> remove(String stream, long version) {
    return ofStream(stream, version, version).thenCompose(rows::removeRows);
  }

  /** The resolutions in a range of versions, both inclusive. */
  public CompletionStage<List<ParkedEvent>> ofStream(String stream, long from, long to) {
    return rows.store().parked(rows.name(), ParkedEventsKeys.PARTITION, stream, from, to);
  }
}
