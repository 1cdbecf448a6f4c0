// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.query.MapConcat;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.EventHandling;
import io.holdfast.internal.subscription.LocalSubscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import scala.util.Failure;
import scala.util.Success;
import scala.util.Try;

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
    Source<Delivery, NotUsed> deliveries =
        Unparking.of(
            confirmed(consumer.reads(store.instance()).subscribe(from)), store, parked, from);
    int maxEvents = consumer.handling().maxEvents();
    Source<List<Delivery>, NotUsed> batches =
        isOneByOne() ? grouped(deliveries) : inBatches(deliveries, maxEvents);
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

  /**
   * Holds deliveries back until they are {@linkplain LocalSubscription#confirmed confirmed}, many
   * at a time.
   */
  private Source<Delivery, NotUsed> confirmed(Source<Delivery, NotUsed> deliveries) {
    return withFailure(deliveries)
        .mapAsync(1, local::confirmed)
        .via(new MapConcat<List<Try<Delivery>>, Try<Delivery>>(all -> all))
        .map(Try::get);
  }

  /**
   * A message between the stream and the instance for each event would cost more than many handlers
   * do.
   */
  private static Source<List<Delivery>, NotUsed> grouped(Source<Delivery, NotUsed> deliveries) {
    return withFailure(deliveries).map(group -> group.stream().map(Try::get).toList());
  }

  /**
   * Collects waiting deliveries. A failure is a group of its own, so it stays behind the events
   * before it.
   */
  private static Source<List<Try<Delivery>>, NotUsed> withFailure(
      Source<Delivery, NotUsed> deliveries) {
    return deliveries
        .<Try<Delivery>>map(Success::new)
        .recover(new PFBuilder<Throwable, Try<Delivery>>().matchAny(Failure::new).build())
        .batchWeighted(
            MAX_GROUP_BYTES,
            read ->
                read.isSuccess()
                    ? Math.max(MIN_EVENT_BYTES, storedBytes(read.get()))
                    : MAX_GROUP_BYTES,
            read -> new ArrayList<>(List.of(read)),
            (all, read) -> {
              all.add(read);
              return all;
            });
  }

  /** Collects the deliveries that arrive while the instance is busy. */
  private static Source<List<Delivery>, NotUsed> inBatches(
      Source<Delivery, NotUsed> deliveries, int maxEvents) {
    long share = Math.max(1, MAX_BATCH_BYTES / maxEvents);
    return deliveries
        .via(new MapConcat<Delivery, List<Delivery>>(new WholeEvents()))
        .batchWeighted(
            share * maxEvents,
            // An event that has less counts as much, so that there are no more than maxEvents.
            event -> Math.max(share, storedBytes(event.get(0))),
            ArrayList::new,
            (batch, event) -> {
              batch.addAll(event);
              return batch;
            });
  }

  private static long storedBytes(Delivery delivery) {
    return delivery instanceof Delivery.Given given ? given.event().storedBytes() : 0;
  }

  /** Puts the parts together that an upcaster has made of one stored event. */
  private static final class WholeEvents implements Function<Delivery, List<List<Delivery>>> {
    private List<Delivery> parts = new ArrayList<>();

    @Override
    public List<List<Delivery>> apply(Delivery part) {
      parts.add(part);
      if (!part.last()) {
        return List.of();
      }
      List<Delivery> whole = parts;
      parts = new ArrayList<>();
      return List.of(whole);
    }
  }
}
