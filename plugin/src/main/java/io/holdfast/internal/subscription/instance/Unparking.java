// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.PassedOffsets;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.InTurn;
import io.holdfast.internal.subscription.store.ParkedRows;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Keeps an instance from getting an event that is parked, so that it and a replay never both handle
 * the event.
 *
 * <p>After a reset, a rebuild or a crash, the instance comes to the event again. The event is then
 * removed before it is delivered, and parked anew if the handler fails. A crash in between loses
 * nothing, because the stored offset is still before the event. If the instance had passed the
 * event when it began to read, the feed only repeats it: it stays parked, and is left out.
 */
final class Unparking {
  private final InstanceStore store;
  private final ParkedRows rows;
  private final FeedOffset from;

  /** By stream. Empty if they could not be listed; then each event is looked up. */
  private final Optional<Map<String, List<ParkedEvent>>> parked;

  private Unparking(InstanceStore store, FeedOffset from, Optional<List<ParkedEvent>> parked) {
    this.store = store;
    this.rows = store.rows();
    this.from = from;
    this.parked =
        parked.map(events -> events.stream().collect(Collectors.groupingBy(ParkedEvent::streamId)));
  }

  /**
   * @param from where the deliveries begin
   */
  static Source<Delivery, NotUsed> of(
      Source<Delivery, NotUsed> deliveries,
      InstanceStore store,
      ParkedStreams streams,
      FeedOffset from) {
    CompletionStage<Source<Delivery, NotUsed>> unparked =
        streams
            .list()
            .thenApply(
                parked ->
                    parked.filter(List::isEmpty).isPresent()
                        ? deliveries
                        : InTurn.failing(deliveries)
                            .mapAsync(1, new Unparking(store, from, parked)::pass)
                            .mapConcat(passed -> passed));
    return Source.completionStageSource(unparked)
        .mapMaterializedValue(started -> NotUsed.getInstance());
  }

  private CompletionStage<List<Delivery>> pass(Delivery delivery) {
    CompletionStage<List<ParkedEvent>> ofStream =
        parked.isPresent()
            ? completedFuture(parked.get().getOrDefault(delivery.streamId(), List.of()))
            : rows.ofStream(delivery.streamId(), delivery.version(), delivery.version());
    return ofStream.thenCompose(
        events -> pass(delivery, events.stream().filter(delivery::isParkedAs).toList()));
  }

  private CompletionStage<List<Delivery>> pass(Delivery delivery, List<ParkedEvent> events) {
    if (events.stream().anyMatch(event -> PassedOffsets.hasPassed(from, event))) {
      // The source ends with an unreadable event, so the instance must get it to move on.
      if (!(delivery instanceof Delivery.Unreadable)) {
        return completedFuture(List.of());
      } else if (store.handling().policy().keepsOrder()) {
        return completedFuture(List.of(delivery)); // Its row holds later events back.
      }
    }
    CompletionStage<Void> removed = completedFuture(null);
    for (ParkedEvent event : events) {
      removed = removed.thenCompose(before -> remove(event));
    }
    return removed.thenApply(done -> List.of(delivery));
  }

  /**
   * An owner that was replaced, or a reading that was closed, must not remove a row of its
   * successor.
   */
  private CompletionStage<Void> remove(ParkedEvent event) {
    return rows.rowsOf(event)
        .thenCompose(found -> store.requireOwner().thenApply(owned -> found))
        .thenCompose(
            found -> rows.removeRows(found.stream().filter(row -> isKnown(row, event)).toList()));
  }

  private static boolean isKnown(ParkedEvent row, ParkedEvent listed) {
    return row.generation().equals(listed.generation())
        || row.parkedAt().isBefore(listed.parkedAt());
  }
}
