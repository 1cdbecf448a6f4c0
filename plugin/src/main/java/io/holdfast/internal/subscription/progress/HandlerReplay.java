// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static io.holdfast.internal.subscription.progress.HandlerTransactions.asOutage;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.feed.offset.PassedOffsets;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.internal.subscription.handler.OffsetText;
import io.holdfast.internal.subscription.handler.OwedAnnotation;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscription.handler.Receipt;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.RangeReads;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The replay of one parked event for a transactional handler. The database may be restored at any
 * moment, so the replay decides by the offset that its transaction replaces: that must be past the
 * event, and must not be owed an event that has to come first.
 */
final class HandlerReplay {
  /** A replay gives up if an instance on another node is faster this often. */
  private static final int MAX_RACES = 20;

  private final LocalSubscription local;
  private final HandlerTransactions transactions;
  private final OwedRows rows;
  private final Subscription definition;
  private final int instance;
  private final ParkedEvent event;
  private final List<FeedEvent> parts;

  /**
   * The event has lost its rows, but is still owed. Without its resolution, it would be parked
   * again.
   */
  private volatile boolean needsResolution;

  HandlerReplay(
      LocalSubscription local,
      HandlerTransactions transactions,
      ParkedEvent event,
      List<FeedEvent> parts) {
    this.local = local;
    this.transactions = transactions;
    this.rows = new OwedRows(local);
    this.definition = local.definition();
    this.instance = InstanceSlices.instanceOf(event.streamId(), definition.instances());
    this.event = event;
    this.parts = parts;
  }

  /** The transaction takes the event out of those owed, and adds a {@link Receipt}. */
  CompletionStage<Void> inTransaction() {
    return transactions
        .queued(instance, () -> ifDue(stored -> commit(stored, MAX_RACES)))
        .thenCompose(done ->
            needsResolution
                ? completedFuture(null)
                : asOutage(rows.resolutions().remove(event.streamId(), event.version())));
  }

  /**
   * For an event without parts. The offset stays, so a resolution asks the instance to take the
   * event out of those owed. An unnamed event needs one, too: {@link UnnamedRows} may be naming it.
   */
  CompletionStage<Void> withoutTransaction() {
    return ifDue(stored -> asOutage(rows.resolutions().addReplayed(event)));
  }

  /** Empty during or after a rescale: the offset is for another number of instances. */
  private Optional<FeedOffset> placeIn(Optional<String> stored) {
    return OffsetText.parse(stored).of(definition, instance);
  }

  private CompletionStage<Void> commit(Optional<String> stored, int racesLeft) {
    if (racesLeft == 0 || placeIn(stored).isEmpty()) {
      throw new OutageException(
          "the offset of instance %s keeps changing; pause the subscription, and replay again"
              .formatted(instance),
          null);
    }
    OwedAnnotation.Change change = OwedAnnotation.Change.removing(OwedEvents.of(List.of(event)));
    return transactions
        .withAnnotation(
            instance, stored, owed -> completedFuture(change), left -> handle(stored, left))
        .exceptionallyCompose(failure -> retryIfOffsetMoved(stored, failure, racesLeft - 1));
  }

  private CompletionStage<Void> handle(Optional<String> stored, OwedAnnotation left) {
    int instances = definition.instances();
    String after =
        new Receipt(event.streamId(), event.version(), event.part())
            .addTo(
                OwedAnnotation.withoutAnnotations(stored).map(at -> left.addTo(at, instances)),
                instances);
    OffsetChange change = new OffsetChange(instance, stored, after);
    return local
        .handling()
        .requireUnerased(parts) // Fails if the callback for their erasure may have run.
        .thenCompose(unerased -> transactions.handle(instance, parts, change));
  }

  private CompletionStage<Void> retryIfOffsetMoved(
      Optional<String> before, Throwable failure, int racesLeft) {
    return asOutage(transactions.readStored(instance))
        .thenCompose(now ->
            now.equals(before)
                ? failedFuture(failure)
                : ifDue(stored -> commit(stored, racesLeft)));
  }

  /**
   * Reads the offset, and applies the event only if it then still has rows. In the other order, a
   * caller could apply the event and replace its receipt between the reads, and go unnoticed.
   */
  private CompletionStage<Void> ifDue(Function<Optional<String>, CompletionStage<Void>> apply) {
    return asOutage(transactions.open(instance))
        .thenCompose(stored ->
            asOutage(local.parked(local.definition()).rowsOf(event))
                .thenCompose(own ->
                    own.isEmpty()
                        ? transactions
                            .owed(instance, stored)
                            .thenAccept(owed ->
                                needsResolution = owed.has(event.streamId(), event.version()))
                        : requireTurn(stored).thenCompose(due -> apply.apply(stored))));
  }

  private CompletionStage<Void> requireTurn(Optional<String> stored) {
    return transactions
        .owed(instance, stored)
        .thenCompose(owed ->
            asOutage(isAhead(stored, owed).thenCombine(wouldOvertake(owed), Boolean::logicalOr)))
        .thenAccept(isEarly -> {
          if (isEarly) {
            throw new OutageException(
                "the database has fallen back, so instance %s must first repeat earlier events"
                    .formatted(instance),
                null);
          }
        });
  }

  /** Whether the instance has yet to pass the event. If the offsets do not tell, the feed does. */
  private CompletionStage<Boolean> isAhead(Optional<String> stored, OwedEvents owed) {
    FeedOffset place = placeIn(stored).orElse(null);
    if (place == null
        || owed.has(event.streamId(), event.version())
        || PassedOffsets.hasPassed(place, event)) {
      return completedFuture(false);
    }
    int slice = FeedFilter.sliceOf(event.streamId());
    return new RangeReads(local, local.selection(definition), new SliceRange(slice, slice))
        .ahead(place, Set.of(event))
        .thenApply(ahead -> !ahead.isEmpty());
  }

  /** The instance removes a resolution after it has changed the offset, so that is read again. */
  private CompletionStage<Boolean> wouldOvertake(OwedEvents owed) {
    if (!local.build().keepsOrder()) {
      return completedFuture(false);
    }
    String stream = event.streamId();
    OwedEvents earlier =
        OwedEvents.of(Map.of(stream, owed.versionsOf(stream).headSet(event.version())));
    return rows.unresolved(earlier)
        .thenCompose(unresolved -> transactions.stillOwed(instance, unresolved))
        .thenApply(lost -> !lost.isEmpty());
  }
}
