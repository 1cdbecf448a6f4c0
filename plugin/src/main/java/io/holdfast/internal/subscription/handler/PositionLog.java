// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Keeps the positions of a subscription whose handler must not get its past again, such as that of
 * a process manager. After a reset, each instance asks the log where to resume. Store the log in
 * the same backup as the handler's effects. Implementations must be thread-safe and must not block;
 * a failed call is retried.
 */
public interface PositionLog {
  /**
   * How far an instance has come.
   *
   * @param bookmark names a place in the feed. Unlike an offset, it stays valid in a restored
   *     keyspace that has this place
   * @param unhandled includes all events before the bookmark that are still parked or retried
   */
  record Position(SliceRange slices, String bookmark, List<UnhandledEvents> unhandled) {}

  /**
   * An instance that is about to begin: at the first start, or after a reset or a rescale.
   *
   * @param offset where it would begin without the log
   * @param isFromStart whether it would begin before the first logged event, in any of its slices
   * @param resolve finds the offset of a bookmark; empty if the feed does not have that place
   */
  record Restart(
      SliceRange slices,
      FeedOffset offset,
      boolean isFromStart,
      Function<String, CompletionStage<Optional<FeedOffset>>> resolve) {}

  /**
   * Where an instance resumes.
   *
   * @param replays events before the offset that the handler must get again. They are replayed
   *     together with the parked events, unless an operator has discarded them
   */
  record Resumption(FeedOffset offset, List<UnhandledEvents> replays) {}

  /**
   * Called at a start while no subscription of this name is stored. A {@link
   * io.holdfast.eventstore.RejectedException} refuses the start, and nothing is stored.
   */
  default CompletionStage<?> beforeFirstStart() {
    return CompletableFuture.completedFuture(true);
  }

  /**
   * Called before an instance handles its first event, at most once per poll while it moves, and
   * when it stops.
   */
  CompletionStage<?> save(Position position);

  /** Empty to begin at the restart's own offset. The instance handles no event meanwhile. */
  CompletionStage<Optional<Resumption>> resume(Restart restart);
}
