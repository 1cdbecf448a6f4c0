// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.reading;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.pekko.PortableCalls;
import io.holdfast.internal.query.MapConcat;
import io.holdfast.internal.subscription.handler.EventHandling;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Graph;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import scala.PartialFunction;
import scala.util.Failure;
import scala.util.Success;
import scala.util.Try;

/**
 * Reads the feed for a durable subscription, with Pekko Streams. The pipeline of {@link #follow}
 * has these stages:
 *
 * <ol>
 *   <li>Read the events. One that cannot be deserialized is delivered as unreadable, and reading
 *       continues after it.
 *   <li>Join the parts of each event that an upcaster has split. From here on, an event is a {@code
 *       List<Delivery>}.
 *   <li>Group the events that are available, and let the {@link EventSelector} choose those that
 *       this version of the application handles.
 *   <li>For a handler of batches, collect more events while it is busy.
 *   <li>Deliver them to the {@link Follower}, which is the subscription's instance, once it has
 *       finished the previous ones.
 * </ol>
 */
public record StreamedFeed(ActorSystem<?> system, EventStore store) implements FeedReader {
  /** The most bytes that wait for a busy handler. A larger event comes alone. */
  private static final long MAX_WAITING_BYTES = 8 << 20;

  /** One delivery has as many whole batches as fit into this number of events, and at least one. */
  private static final int EVENTS_AT_ONCE = 4_000;

  /** The most bytes that are passed to the selector together. */
  private static final long MAX_GROUP_BYTES = 512 << 10;

  private static final long MIN_EVENT_BYTES = 256; // Limits the number of events in a group.

  @Override
  public Runnable follow(
      FeedFilter filter,
      FeedOffset from,
      int maxEvents,
      EventSelector selector,
      Follower follower) {
    Attributes waits = Attributes.none().and(follower); // The feed tells it why it waits.
    Source<List<Delivery>, NotUsed> all =
        events(offset -> store.subscribeAll(filter, offset).addAttributes(waits), from);
    Source<List<List<Delivery>>, NotUsed> selected = selectedInGroups(all, selector);
    var killSwitch =
        (maxEvents == EventHandling.ONE_BY_ONE ? selected : inBatches(selected, maxEvents))
            .map(events -> events.stream().<Delivery>mapMulti(List::forEach).toList())
            .mapAsync(1, deliveries -> follower.deliver(deliveries).thenApply(done -> true))
            .viaMat(KillSwitches.single(), Keep.right())
            .to(Sink.onComplete(end -> follower.ended(failureOf(end))))
            .run(system);
    return killSwitch::shutdown;
  }

  /**
   * Selects in groups: per event, the selector's read and message would cost more than many
   * handlers.
   */
  private Source<List<List<Delivery>>, NotUsed> selectedInGroups(
      Source<List<Delivery>, NotUsed> events, EventSelector selector) {
    return failingAfterElements(
        events
            .via(bursts(MAX_GROUP_BYTES, MIN_EVENT_BYTES))
            .mapAsync(1, selector::select)
            .takeWhile(Optional::isPresent) // The selector may end the reading.
            .map(Optional::orElseThrow)
            .filterNot(List::isEmpty));
  }

  private static Optional<Throwable> failureOf(Try<?> end) {
    return end.isFailure() ? Optional.of(end.failed().get()) : Optional.empty();
  }

  /**
   * Collects the events that arrive while the instance is busy. Several batches travel together, so
   * that the instance need not ask the stream between them.
   */
  private Source<List<List<Delivery>>, NotUsed> inBatches(
      Source<List<List<Delivery>>, NotUsed> groups, int batchSize) {
    int maxWaiting = batchSize * Math.max(1, EVENTS_AT_ONCE / batchSize);
    // With a minimum weight, one limit bounds both the bytes and the number of events.
    long minWeight = Math.max(1, MAX_WAITING_BYTES / maxWaiting);
    long maxWeight = minWeight * maxWaiting;
    var ungroup = new MapConcat<List<List<Delivery>>, List<Delivery>>(group -> group);
    return groups.via(ungroup).via(bursts(maxWeight, minWeight));
  }

  /** Groups events by their stored bytes. Each event counts with at least {@code minBytes}. */
  private Bursts<List<Delivery>> bursts(long maxBytes, long minBytes) {
    return new Bursts<>(
        maxBytes, event -> Math.max(minBytes, storedBytes(event)), system.executionContext());
  }

  private static long storedBytes(List<Delivery> event) {
    return event.get(0) instanceof Delivery.Given given ? given.event().storedBytes() : 0;
  }

  @Override
  public CompletionStage<Void> scan(
      FeedFilter filter,
      FeedOffset from,
      Function<List<Delivery>, CompletionStage<Boolean>> reader) {
    return Stages.on(
            system.executionContext(),
            failingAfterElements(events(offset -> store.readAll(filter, offset), from))
                .mapAsync(1, reader::apply)
                .takeWhile(goesOn -> goesOn)
                .runWith(Sink.ignore(), system))
        .thenAccept(done -> {});
  }

  /** An unreadable event fails the source. It is delivered as such, and the source is reopened. */
  private static Source<List<Delivery>, NotUsed> events(
      Function<FeedOffset, Source<FeedEvent, NotUsed>> read, FeedOffset from) {
    PartialFunction<Throwable, Graph<SourceShape<Delivery>, NotUsed>> resumeAfterUnreadable =
        PortableCalls.partial(
            UnreadableEventException.class,
            failure -> failure.offset().isPresent(),
            failure -> {
              FeedOffset after = failure.offset().orElseThrow();
              return Source.<Delivery>single(new Delivery.Unreadable(failure, after))
                  .concatLazy(Source.lazySource(() -> readableParts(read, after)));
            });
    return readableParts(read, from)
        .recoverWithRetries(-1, resumeAfterUnreadable) // -1: without a limit
        .via(joiningParts());
  }

  private static MapConcat<Delivery, List<Delivery>> joiningParts() {
    List<Delivery> parts = new ArrayList<>();
    return new MapConcat<Delivery, List<Delivery>>(part -> {
      parts.add(part);
      if (!part.last()) {
        return List.of();
      }
      List<Delivery> whole = List.copyOf(parts);
      parts.clear();
      return List.of(whole);
    });
  }

  private static Source<Delivery, NotUsed> readableParts(
      Function<FeedOffset, Source<FeedEvent, NotUsed>> read, FeedOffset from) {
    return read.apply(from).map(Delivery.Given::new);
  }

  /** Fails only when the next element is requested. Pekko lets a failure overtake elements. */
  private static <T> Source<T, NotUsed> failingAfterElements(Source<T, NotUsed> source) {
    return source
        .<Try<T>>map(Success::new)
        .recover(PortableCalls.partial(Throwable.class, any -> true, Failure::new))
        .map(Try::get);
  }
}
