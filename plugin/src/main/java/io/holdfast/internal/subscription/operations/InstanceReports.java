// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.Retirement;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/** Reads the stored reports of a subscription's instances. It writes nothing. */
record InstanceReports(
    SubscriptionNodes nodes, OperatorFeed feed, Subscription definition, boolean countsParked) {
  private static final int PARALLELISM = 8;

  CompletionStage<Overview> read() {
    Optional<String> retired = Retirement.in(definition.build()).map(Retirement::explanation);
    if (retired.isPresent()) {
      return completedFuture(
          new Overview(nodes.name(), definition.paused(), false, retired, List.of()));
    }
    Map<Integer, InstanceReport> reports = new ConcurrentSkipListMap<>();
    return Stages.atATime(
            PARALLELISM,
            IntStream.range(0, definition.instances()).boxed().toList(),
            instance ->
                nodes
                    .store()
                    .progress(nodes.name(), instance)
                    .thenCompose(reported -> withCounts(instance, reported))
                    .thenAccept(report -> reports.put(instance, report)))
        .thenApply(done ->
            new Overview(
                nodes.name(),
                definition.paused(),
                SubscriptionChanges.isReadModel(definition),
                retired,
                List.copyOf(reports.values())));
  }

  /** Adds to an instance's last report the numbers of its following and its parked events. */
  private CompletionStage<InstanceReport> withCounts(int instance, Optional<Progress> reported) {
    FeedOffset offset = definition.offsetOf(instance, reported);
    Optional<Progress> running = reported.filter(nodes::isRunning);
    return feed.countAfter(InstanceSlices.slicesOf(instance, definition.instances()), offset)
        // The states must be visible also when nobody can count.
        .handle((following, failure) ->
            new InstanceReport.Counted(
                following,
                failure == null
                    ? null
                    : "the tool could not count the events after its offset: "
                        + Stages.unwrap(failure).getMessage()))
        .thenCombine(
            countsParked
                ? new ParkedRows(nodes.store(), nodes.name(), definition).count(instance)
                : completedFuture(OptionalLong.empty()),
            (counted, parked) ->
                new InstanceReport(
                    nodes.name(),
                    instance,
                    definition.paused(),
                    reported.map(Progress::state).orElse(null),
                    /* reportedAt= */ reported.map(Progress::at).orElse(null),
                    running.isPresent(),
                    /* idle= */ running
                        .filter(report -> report.attempts() == Progress.IDLE)
                        .isPresent(),
                    offset.toString(),
                    /* after= */ counted.following(),
                    /* parkedEvents= */ parked.isPresent() ? (Long) parked.getAsLong() : null,
                    reported.map(Progress::error).orElse(counted.error())));
  }
}
