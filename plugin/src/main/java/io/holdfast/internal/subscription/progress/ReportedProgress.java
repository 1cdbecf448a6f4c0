// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.serialization.ErasureLog.Cursor;
import io.holdfast.internal.serialization.ErasureLog.Entry;
import io.holdfast.internal.subscription.handler.HandlerCalls.Turn;
import io.holdfast.internal.subscription.handler.HandlerException;
import io.holdfast.internal.subscription.handler.HandlerException.Blame;
import io.holdfast.internal.subscription.node.ErasureReport;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore;
import io.holdfast.internal.subscription.node.ProgressStore.Position;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Tracks a subscription's progress for a handler without transactions, which gets each event at
 * least once. The only stored progress is the checkpoint that each instance reports to Cassandra.
 * So this {@link ProgressStore} mostly just calls the handler, and {@code open}, {@code park} and
 * {@code freeze} have nothing to store.
 *
 * <p>The calls of one instance run one after the other, but do not wait for a call that has timed
 * out.
 *
 * @param late present if the handler follows erasures of personal data. It repeats an erasure if a
 *     slow call may have written the data afterwards
 */
record ReportedProgress(LocalSubscription local, Optional<LateEffects> late)
    implements ProgressStore {
  ReportedProgress(LocalSubscription local) {
    this(local, local.handling().erasures().map(erasures -> new LateEffects(local, erasures)));
  }

  @Override
  public boolean storesOffsets() {
    return false;
  }

  @Override
  public CompletionStage<Optional<Position>> read(
      Subscription definition, int instance, Optional<Progress> reported) {
    return completedFuture(Optional.of(new Position(definition.offsetOf(instance, reported))));
  }

  @Override
  public CompletionStage<Cursor> erased(Subscription definition, int instance) {
    return new ErasureReport(local.store(), local.name(), instance)
        .read(definition.generation())
        .thenApply(found -> found.orElse(Cursor.NONE));
  }

  @Override
  public Session session(Subscription definition, int instance) {
    Turn turn = new Turn(instance, /* awaitsReturn= */ false);
    return new Session() {
      @Override
      public CompletionStage<Optional<FeedOffset>> open(FeedOffset reported) {
        return completedFuture(Optional.of(reported));
      }

      @Override
      public CompletionStage<Optional<Position>> current(FeedOffset reported) {
        return completedFuture(Optional.of(new Position(reported)));
      }

      @Override
      public CompletionStage<Commit> handle(List<FeedEvent> events, FeedOffset offset) {
        return callHandler(turn, events);
      }

      @Override
      public CompletionStage<Commit> erase(Entry erasure, FeedOffset offset) {
        return outcome(
            local.handling().erase(turn, erasure.subject(), /* offset= */ Optional.empty()));
      }

      @Override
      public Optional<Cursor> erased() {
        return Optional.empty(); // Only the reports store which erasures are handled.
      }

      @Override
      public CompletionStage<Commit> park(Delivery event) {
        return completedFuture(new Commit.Committed());
      }
    };
  }

  /** Bypasses the instance's queue, so that a handler can wait for a replay without a deadlock. */
  @Override
  public CompletionStage<Commit> replay(ParkedEvent event, List<FeedEvent> parts) {
    return callHandler(Turn.NONE, parts);
  }

  @Override
  public CompletionStage<Commit> retry(ParkedEvent event, List<FeedEvent> parts) {
    return callHandler(new Turn(event.instance(), /* awaitsReturn= */ false), parts);
  }

  private CompletionStage<Commit> callHandler(Turn turn, List<FeedEvent> events) {
    return outcome(
        late.isPresent() ? late.get().handle(turn, events) : local.handling().handle(turn, events));
  }

  private static CompletionStage<Commit> outcome(CompletionStage<?> call) {
    return call.handle((done, failure) ->
        failure == null
            ? new Commit.Committed()
            : Commit.refusedBy(HandlerException.of(failure), Blame.EVENT));
  }

  @Override
  public CompletionStage<Optional<FeedOffset>> freeze(
      Subscription old, int instance, FeedOffset reported) {
    return completedFuture(Optional.of(reported));
  }

  @Override
  public CompletionStage<Optional<FeedOffset>> assign(Subscription old, List<FeedOffset> finals) {
    return completedFuture(Optional.of(InstanceSlices.ofInstances(finals)));
  }
}
