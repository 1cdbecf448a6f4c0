// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.subscription.InstanceReport.Counted;
import io.holdfast.cli.subscription.InstanceReport.Following;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.Stages;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Reads what is stored about the instances of subscriptions, and counts the events after their
 * offsets. Only the application knows the filter of a subscription, so all events count.
 */
final class InstanceReports {
  private static final int MAX_EVENTS = 1_000;
  private static final int PARALLELISM = 8;
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /** An older report does not show that the instance is still idle: its node may have died. */
  private static final Duration RECENT = Duration.ofSeconds(15);

  private final LocalNode node;
  private final SubscriptionStore store;
  private final StreamReader feed;

  InstanceReports(LocalNode node) {
    this.node = node;
    this.store = node.subscriptions();
    this.feed = node.feed();
  }

  List<InstanceReport> read(String name) {
    Subscription subscription = Answers.get(store.read(name));
    List<SliceRange> slices = FeedFilter.sliceRanges(subscription.instances());
    return Answers.get(
        Source.range(0, subscription.instances() - 1)
            .mapAsync(
                PARALLELISM,
                instance -> readInstance(name, subscription, instance, slices.get(instance)))
            .runWith(Sink.seq(), node.system()),
        TIMEOUT);
  }

  private CompletionStage<InstanceReport> readInstance(
      String name, Subscription subscription, int instance, SliceRange slices) {
    return store
        .progress(name, instance)
        .thenCompose(reported -> withCounts(name, subscription, instance, slices, reported));
  }

  /** Adds to an instance's last report the numbers of its following and its parked events. */
  private CompletionStage<InstanceReport> withCounts(
      String name,
      Subscription subscription,
      int instance,
      SliceRange slices,
      Optional<Progress> reported) {
    FeedOffset offset = subscription.offsetOf(instance, reported);
    return countEventsAfter(slices, offset)
        .thenCombine(
            new ParkedRows(store, name, subscription).count(instance),
            (counted, parked) ->
                new InstanceReport(
                    name,
                    instance,
                    subscription.paused(),
                    reported.map(Progress::state).orElse(null),
                    /* reportedAt= */ reported.map(Progress::at).orElse(null),
                    /* idle= */ reported.filter(InstanceReports::isIdle).isPresent(),
                    offset.toString(),
                    /* after= */ counted.following(),
                    /* parkedEvents= */ parked.isPresent() ? (Long) parked.getAsLong() : null,
                    reported.map(Progress::error).orElse(counted.error())));
  }

  private static boolean isIdle(Progress reported) {
    return reported.attempts() == Progress.IDLE
        && reported.at().plus(RECENT).isAfter(Instant.now());
  }

  /**
   * Counts up to {@link #MAX_EVENTS}. Of an offset that was merged from several instances, only the
   * part within these slices is used.
   */
  private CompletionStage<Counted> countEventsAfter(SliceRange slices, FeedOffset offset) {
    return feed.readAll(
            FeedFilter.all().slices(slices.min(), slices.max()),
            InstanceSlices.within(offset, slices))
        .take(MAX_EVENTS)
        .map(item -> item.event().event().timestampMillis())
        .runWith(Sink.seq(), node.system())
        .thenApply(timestamps -> new Counted(following(timestamps), null))
        // The states must be visible also when nobody can count.
        .exceptionally(
            failure ->
                new Counted(
                    null,
                    "the tool could not count the events after its offset: "
                        + Stages.unwrap(failure).getMessage()));
  }

  private static Following following(List<Long> timestamps) {
    boolean orMore = timestamps.size() == MAX_EVENTS;
    long ageOfFirstMillis =
        timestamps.isEmpty() ? 0 : Math.max(0, System.currentTimeMillis() - timestamps.get(0));
    return new Following(timestamps.size(), orMore, /* seconds= */ ageOfFirstMillis / 1_000);
  }
}
