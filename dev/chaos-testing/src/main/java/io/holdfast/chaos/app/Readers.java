// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.query.HoldfastReadJournal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** Runs the consumers whose offsets the run keeps. */
record Readers(
    ActorSystem<?> system,
    EventStore store,
    HoldfastReadJournal queries,
    States states,
    Deliveries deliveries,
    Consumer<Reply> output) {
  private static final int MOST_ITEMS = 200;
  private static final Duration LINGER = Duration.ofMillis(200);

  private record Read(Reply.Item item, Offset offset) {}

  /** The last reply is always a {@link Reply.FollowEnded}. */
  void follow(Request.Follow follow) {
    String consumer = follow.consumer();
    Source.lazySource(() -> source(follow))
        .take(follow.limit())
        .groupedWithin(MOST_ITEMS, LINGER)
        .mapAsync(1, group -> deliver(consumer, group))
        .runFold(0L, (sum, count) -> sum + count, system)
        .whenComplete((count, failure) -> {
          if (failure != null) {
            system.log().warn("{} has failed: {}", follow, failure.toString());
            if (isExpiry(failure)) {
              deliveries.expired(consumer);
            }
          } else if (follow.reading() == Request.Reading.REBUILD && count < follow.limit()) {
            output.accept(new Reply.Finished(consumer));
          }
          output.accept(new Reply.FollowEnded(consumer, String.valueOf(failure)));
        });
  }

  private static boolean isExpiry(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof ExpiredOffsetException || isExpiry(failure.getCause()));
  }

  private Source<Read, NotUsed> source(Request.Follow follow) {
    FeedOffset from =
        follow.offset().isEmpty() ? FeedOffset.beginning() : FeedOffset.parse(follow.offset());
    return switch (follow.reading()) {
      case FEED ->
          store
              .subscribeAll(FeedFilter.all(), from)
              .map(event -> new Read(DurableConsumers.item(event), event.offset()));
      case REBUILD ->
          queries
              .currentAllEvents(FeedFilter.all(), from)
              .map(event -> new Read(DurableConsumers.item(event), event.offset()));
      case CHANGES ->
          states
              .changes(from.equals(FeedOffset.streamsFirst()) ? Offset.noOffset() : from)
              .map(change -> new Read(States.item(change), change.offset()));
    };
  }

  private CompletionStage<Integer> deliver(String consumer, List<Read> group) {
    return deliveries
        .deliver(
            consumer,
            group.stream().map(Read::item).toList(),
            group.get(group.size() - 1).offset().toString())
        .thenApply(done -> group.size());
  }
}
