// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.query.MapConcat;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.EventHandling;
import io.holdfast.internal.subscription.InTurn;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.WholeEvents;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Reads the feed of an event store with a Pekko stream, for one instance. */
record StreamedFeed(
    LocalSubscription local, EventConsumer consumer, InstanceStore store, ParkedStreams parked)
    implements InstanceFeed {
  /** The most bytes that wait for a busy handler. A larger event comes alone. */
  private static final long MAX_BATCH_BYTES = 8 << 20;

  /** The most bytes that are grouped, and the least that an event counts. */
  private static final long MAX_GROUP_BYTES = 512 << 10;

  private static final long MIN_EVENT_BYTES = 256;

  @Override
  public Runnable open(
      FeedOffset from,
      Function<List<Delivery>, CompletionStage<Done>> onDelivery,
      Consumer<Throwable> onEnd) {
    EventConsumer current = local.consumer(local.definition()).among(consumer.instances());
    // A confirmation or a message for each event would cost more than many handlers do.
    Source<List<Delivery>, NotUsed> confirmed =
        InTurn.grouped(
                Unparking.of(current.reads(store.instance()).subscribe(from), store, parked, from),
                MAX_GROUP_BYTES,
                event -> Math.max(MIN_EVENT_BYTES, storedBytes(event)))
            .mapAsync(1, group -> local.confirmed(current.selection(), group));
    Source<List<Delivery>, NotUsed> batches =
        isOneByOne()
            ? InTurn.failing(confirmed)
            : inBatches(InTurn.failing(confirmed), consumer.handling().maxEvents());
    return batches
            .mapAsync(1, onDelivery::apply)
            .viaMat(KillSwitches.single(), Keep.right())
            .to(
                Sink.onComplete(
                    end ->
                        onEnd.accept(
                            end.isFailure()
                                ? end.failed().get()
                                : new IllegalStateException("the feed ended"))))
            .run(local.system())
        ::shutdown;
  }

  @Override
  public boolean isOneByOne() {
    return consumer.handling().maxEvents() == EventHandling.ONE_BY_ONE;
  }

  /** Collects the deliveries that arrive while the instance is busy. */
  private static Source<List<Delivery>, NotUsed> inBatches(
      Source<List<Delivery>, NotUsed> groups, int maxEvents) {
    long share = Math.max(1, MAX_BATCH_BYTES / maxEvents);
    return InTurn.grouped(
            WholeEvents.of(groups.via(new MapConcat<List<Delivery>, Delivery>(all -> all))),
            share * maxEvents,
            // An event that has less counts as much, so that there are no more than maxEvents.
            event -> Math.max(share, storedBytes(event.get(0))))
        .map(events -> events.stream().<Delivery>mapMulti(List::forEach).toList());
  }

  private static long storedBytes(Delivery delivery) {
    return delivery instanceof Delivery.Given given ? given.event().storedBytes() : 0;
  }
}
