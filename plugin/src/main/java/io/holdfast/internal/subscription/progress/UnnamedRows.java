// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.PassedOffsets;
import io.holdfast.internal.subscription.handler.OffsetText;
import io.holdfast.internal.subscription.handler.OwedAnnotation;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Adds parked events to the {@link OwedAnnotation} of an offset that has passed them without naming
 * them. Earlier releases write no annotation, and drop the one that they find.
 *
 * <p>An applied event must not become owed. So this reads the offset, then the rows, and replaces
 * exactly that offset. A replay in between either changes the offset, or leaves a resolution.
 */
record UnnamedRows(
    HandlerTransactions transactions, OwedRows rows, Subscription definition, int instance) {
  /** Makes no request if the offset, as it was last seen, names all that it has passed. */
  CompletionStage<Void> name(List<ParkedEvent> listed) {
    return among(listed, transactions.lastSeen(instance))
        .thenCompose(unnamed ->
            unnamed.isEmpty()
                ? completedFuture(null)
                : transactions.queued(
                    instance,
                    () ->
                        transactions.open(instance).thenCompose(stored -> nameIn(stored, listed))));
  }

  private CompletionStage<OwedEvents> among(List<ParkedEvent> listed, Optional<String> stored) {
    FeedOffset place = OffsetText.parse(stored).of(definition, instance).orElse(null);
    if (place == null || stored.isEmpty()) {
      return completedFuture(OwedEvents.NONE);
    }
    return transactions
        .owed(instance, stored)
        .thenApply(owed ->
            OwedEvents.of(
                listed.stream()
                    .filter(row -> !owed.has(row.streamId(), row.version()))
                    .filter(row -> PassedOffsets.hasPassed(place, row))
                    .toList()));
  }

  private CompletionStage<Void> nameIn(Optional<String> stored, List<ParkedEvent> listed) {
    return among(listed, stored)
        .thenCompose(unnamed -> rows.withoutRows(instance, unnamed).thenApply(unnamed::minus))
        .thenCompose(parked -> parked.isEmpty() ? completedFuture(null) : commit(stored, parked))
        .exceptionallyCompose(failure ->
            transactions
                .open(instance)
                .thenCompose(
                    now -> now.equals(stored) ? failedFuture(failure) : nameIn(now, listed)));
  }

  private CompletionStage<Void> commit(Optional<String> stored, OwedEvents parked) {
    String offset = OwedAnnotation.withoutAnnotations(stored).orElseThrow();
    return transactions.withAnnotation(
        instance,
        stored,
        owed -> completedFuture(OwedAnnotation.Change.adding(parked)),
        annotation -> {
          String after = annotation.addTo(offset, definition.instances());
          return transactions.handle(
              instance, List.of(), new OffsetChange(instance, stored, after));
        });
  }
}
