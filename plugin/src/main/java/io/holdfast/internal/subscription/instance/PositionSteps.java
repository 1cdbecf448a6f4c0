// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.subscription.handler.PositionLog;
import io.holdfast.internal.subscription.handler.PositionLog.Position;
import io.holdfast.internal.subscription.handler.PositionLog.Restart;
import io.holdfast.internal.subscription.handler.PositionLog.Resumption;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.Resolutions;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Connects one run of an instance to its {@link PositionLog}. The instance makes one call at a
 * time. Only an offset that the instance has opened or reached is saved, and never the beginning of
 * a generation about which the log has not been asked.
 */
final class PositionSteps {
  /** A position lists the parked streams, so one poll is skipped for each 20 of them. */
  private static final int STREAMS_PER_SKIP = 20;

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final LocalSubscription local;
  private final PositionLog log;
  private final int instance;
  private final SliceRange slices;
  private final ParkedRows rows;

  private volatile @Nullable UUID openGeneration;
  private volatile @Nullable FeedOffset reached;
  private volatile @Nullable FeedOffset savedOffset;
  private volatile @Nullable Position saved;
  private volatile CompletableFuture<?> saving = completedFuture(true);
  private volatile boolean isForeign;
  private int skippedPolls;

  PositionSteps(LocalSubscription local, PositionLog log, Subscription definition, int instance) {
    this.local = local;
    this.log = log;
    this.instance = instance;
    this.slices = InstanceSlices.slicesOf(instance, definition.instances());
    this.rows = local.parked(definition);
  }

  /**
   * Gets each input with the progress before it, because a reset may follow in the same transition.
   */
  void saw(InstanceInput input, InstanceProgress before) {
    if (input instanceof InstanceInput.Opened opened) {
      openGeneration = before.generation();
      reached = isForeign ? null : opened.offset();
    } else if (input instanceof InstanceInput.Passed passed) {
      reached = before.after(passed.events(), Duration.ZERO, /* isAtRisk= */ false).offset();
    } else if (input instanceof InstanceInput.MovedOn moved) {
      reached = moved.offset();
    }
  }

  /** The offset at which the instance continues. It is in the log afterwards. */
  CompletionStage<FeedOffset> open(Subscription definition, FeedOffset reported) {
    if (definition.generation().equals(openGeneration)) {
      return completedFuture(reported);
    }
    boolean isRestart = reported.equals(definition.beginningOf(instance));
    return save(reached)
        .thenCompose(done -> isRestart ? resume(reported) : completedFuture(reported))
        .thenCompose(offset -> saveFirst(offset).thenApply(done -> offset));
  }

  /** An offset from before a restore must not be saved as one of this feed. */
  private CompletionStage<?> saveFirst(FeedOffset offset) {
    return resolve(offset)
        .thenCompose(valid -> {
          isForeign = valid.isEmpty();
          saved = null; // The log may have begun anew.
          return save(valid.orElse(null));
        });
  }

  /** Saves in the background. A later poll repeats a save that has failed. */
  void poll() {
    Position last = saved;
    int parked = last == null ? 0 : last.unhandled().size();
    if (saving.isDone()
        && !Objects.equals(reached, savedOffset)
        && skippedPolls++ >= parked / STREAMS_PER_SKIP) {
      skippedPolls = 0;
      var _ = save(reached);
    }
  }

  /** Never fails, because the next run saves the stored offset, too. */
  CompletionStage<?> stop() {
    CompletableFuture<Boolean> ended = save(reached).handle((done, failure) -> true);
    local.clocks().onTimeout(ended, STOP_TIMEOUT, () -> ended.complete(false));
    return ended;
  }

  private synchronized CompletableFuture<?> save(@Nullable FeedOffset offset) {
    if (offset == null) {
      return completedFuture(true);
    }
    saving =
        saving
            .handle((done, failure) -> offset)
            .thenCompose(local.store()::bookmark)
            .thenCompose(bookmark ->
                parked().thenApply(all -> new Position(slices, bookmark, byStream(all))))
            .thenCompose(position ->
                position.equals(saved)
                    ? completedFuture(null)
                    : log.save(position).thenRun(() -> saved = position))
            .thenRun(() -> savedOffset = offset);
    return saving;
  }

  private CompletionStage<List<ParkedEvent>> parked() {
    return rows.ofInstance(instance).thenApply(listing -> listing.orElse(List.of()));
  }

  private static List<UnhandledEvents> byStream(List<ParkedEvent> ordered) {
    Map<String, UnhandledEvents> streams = new TreeMap<>();
    for (ParkedEvent row : ordered) {
      streams.merge(
          row.streamId(),
          new UnhandledEvents(row.streamId(), row.version(), row.version()),
          (first, last) ->
              new UnhandledEvents(first.streamId(), first.fromVersion(), last.toVersion()));
    }
    return List.copyOf(streams.values());
  }

  private CompletionStage<FeedOffset> resume(FeedOffset beginning) {
    boolean isFromStart =
        InstanceSlices.offsets(beginning).stream()
            .flatMap(part -> part.logPositions().stream())
            .anyMatch(
                logs -> logs.streams() != null || logs.nextWriter() == LogPositions.FIRST_WRITER);
    return log.resume(new Restart(slices, beginning, isFromStart, this::resolve))
        .thenCompose(found -> found.map(this::queueReplays).orElse(completedFuture(beginning)));
  }

  private CompletionStage<Optional<FeedOffset>> resolve(String bookmark) {
    return local
        .store()
        .resolve(bookmark)
        .thenCompose(found -> found.isEmpty() ? completedFuture(found) : resolve(found.get()));
  }

  private CompletionStage<Optional<FeedOffset>> resolve(FeedOffset offset) {
    return local
        .events()
        .findOffset(offset)
        .thenApply(Optional::of)
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof RejectedException
                ? completedFuture(Optional.empty())
                : failedFuture(failure));
  }

  /** A row without attempts is replayed without an operator, in the order of its stream. */
  private CompletionStage<FeedOffset> queueReplays(Resumption resumption) {
    return parked()
        .thenCompose(all ->
            Stages.oneByOne(all.stream().filter(row -> row.attempts() > 0).toList(), this::retry))
        .thenCompose(done ->
            Stages.oneByOne(
                resumption.replays(),
                range ->
                    Stages.oneByOne(
                        LongStream.rangeClosed(range.fromVersion(), range.toVersion())
                            .boxed()
                            .toList(),
                        version -> replay(range.streamId(), version))))
        .thenApply(done -> resumption.offset());
  }

  private CompletionStage<Void> retry(ParkedEvent failed) {
    return rows.rowsOf(failed)
        .thenCompose(former ->
            former.isEmpty()
                ? completedFuture(null)
                : rows.park(dueRow(failed.streamId(), failed.version(), failed.offset()))
                    .thenCompose(done -> rows.removeRows(former)));
  }

  private CompletionStage<Void> replay(String stream, long version) {
    return rows.ofStream(stream, version, version)
        .thenCompose(own ->
            own.isEmpty()
                ? new Resolutions(rows).isResolved(stream, version)
                : completedFuture(true))
        .thenCompose(isKnown ->
            isKnown
                ? completedFuture(null)
                : rows.park(dueRow(stream, version, FeedOffset.beginning())));
  }

  private ParkedEvent dueRow(String stream, long version, FeedOffset offset) {
    return local.newRow(stream, version, offset, /* attempts= */ 0, "is replayed after a reset");
  }
}
