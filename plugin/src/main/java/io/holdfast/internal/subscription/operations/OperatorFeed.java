// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ForeignOffsetException;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.InstanceSlices;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The feed, as far as an operator without the application's serializer needs it.
 *
 * @param find resolves an offset, and fails for one of another feed
 * @param timestamps reads the times of the events after an offset, in milliseconds
 */
record OperatorFeed(
    ClassicActorSystemProvider system,
    Function<FeedOffset, CompletionStage<FeedOffset>> find,
    BiFunction<FeedFilter, FeedOffset, Source<Long, NotUsed>> timestamps) {
  private static final int MAX_EVENTS = 1_000;

  /** Only the application knows the filter of a subscription, so all events of the slices count. */
  CompletionStage<InstanceReport.Following> countAfter(SliceRange slices, FeedOffset offset) {
    return timestamps
        .apply(
            FeedFilter.all().slices(slices.min(), slices.max()),
            InstanceSlices.within(offset, slices))
        .take(MAX_EVENTS)
        .runWith(Sink.seq(), system)
        .thenApplyAsync(OperatorFeed::following, SharedThreads.workers());
  }

  private static InstanceReport.Following following(List<Long> timestamps) {
    long ageOfFirstMillis =
        timestamps.isEmpty() ? 0 : Math.max(0, System.currentTimeMillis() - timestamps.get(0));
    return new InstanceReport.Following(
        timestamps.size(), timestamps.size() == MAX_EVENTS, ageOfFirstMillis / 1_000);
  }

  CompletionStage<Boolean> isForeign(FeedOffset offset) {
    return find.apply(offset)
        .handle((found, failure) ->
            failure != null && Stages.unwrap(failure) instanceof ForeignOffsetException);
  }
}
