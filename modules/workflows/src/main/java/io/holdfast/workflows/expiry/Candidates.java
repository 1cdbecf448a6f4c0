// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows.expiry;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ListedStream;
import io.holdfast.eventstore.subscription.DurableSubscription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists all ids, and chooses the streams that an expiry reads. Streams are spared before they are
 * read, because a read makes a stream delete the events beyond its limits.
 */
record Candidates(ActorSystem<?> system, EventStore store, Optional<IdleRule> idle) {
  private static final Logger LOG = LoggerFactory.getLogger(StreamExpiry.class);

  /** Bounds the memory. The subscriptions' pending events are read once for this many ids. */
  private static final int IDS_PER_CHECK = 100_000;

  /** An id, and whether its stream may lose events. */
  record Id(String streamId, boolean isCandidate) {}

  Source<Id, NotUsed> after(Optional<String> afterId, boolean sparesUnhandled) {
    Source<Id, NotUsed> ids = ListedStream.all(system, store, afterId).map(this::judge);
    return sparesUnhandled
        ? ids.grouped(IDS_PER_CHECK).mapAsync(1, this::spare).mapConcat(group -> group)
        : ids;
  }

  private Id judge(ListedStream stream) {
    String id = stream.streamId();
    return new Id(id, stream.hasLimits() || idle.filter(rule -> rule.covers(id)).isPresent());
  }

  private CompletionStage<List<Id>> spare(List<Id> group) {
    List<String> candidates = group.stream().filter(Id::isCandidate).map(Id::streamId).toList();
    return DurableSubscription.needing(system, store, candidates)
        .thenApply(needed -> {
          log(needed);
          return group.stream()
              .map(id -> needed.containsKey(id.streamId()) ? new Id(id.streamId(), false) : id)
              .toList();
        });
  }

  private static void log(Map<String, Set<String>> needed) {
    if (!needed.isEmpty()) {
      Set<String> names = new TreeSet<>();
      needed.values().forEach(names::addAll);
      LOG.info(
          "The expiry spares {} stream(s) with unhandled or parked events of the subscriptions {}",
          needed.size(),
          names);
    }
  }
}
