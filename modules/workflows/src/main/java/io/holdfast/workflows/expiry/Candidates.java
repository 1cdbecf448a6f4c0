// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows.expiry;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ListedStream;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Lists all ids, and chooses the streams that an expiry reads. It finds out who needs them before
 * that, because a read makes a stream delete the events beyond its limits.
 */
record Candidates(ActorSystem<?> system, EventStore store, Optional<IdleRule> idle) {
  /** Bounds the memory. The subscriptions' pending events are read once for this many ids. */
  private static final int IDS_PER_CHECK = 100_000;

  /**
   * A listed stream.
   *
   * @param isCandidate whether it may lose events
   * @param neededBy the subscriptions that have unhandled or parked events in a candidate
   */
  record Id(ListedStream stream, boolean isCandidate, Set<String> neededBy) {}

  Source<Id, NotUsed> after(Optional<String> afterId) {
    return ListedStream.all(system, store, afterId)
        .grouped(IDS_PER_CHECK)
        .mapAsync(1, this::judge)
        .mapConcat(group -> group);
  }

  private boolean isCandidate(ListedStream stream) {
    return stream.hasLimits() || idle.filter(rule -> rule.covers(stream.streamId())).isPresent();
  }

  private CompletionStage<List<Id>> judge(List<ListedStream> group) {
    List<String> ids =
        group.stream().filter(this::isCandidate).map(ListedStream::streamId).toList();
    return SubscriptionProbes.needing(store, ids)
        .thenApply(needed ->
            group.stream()
                .map(
                    it -> new Id(it, isCandidate(it), needed.getOrDefault(it.streamId(), Set.of())))
                .toList());
  }
}
