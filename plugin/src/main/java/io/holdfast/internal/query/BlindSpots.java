// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.feed.paging.FeedRow;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorSystem;

/**
 * Explains in a subscription's status why it gets no events. An event store {@linkplain
 * RowEvents#takes takes} no rows of persistent actors, and the reverse. So an event store's filter
 * for the category "order" has a blind spot if only actors write such streams. Only the rows show
 * their kind, so this class remembers what this node's readers have met. If they have taken no row,
 * it reads the latest events. Thread-safe.
 */
final class BlindSpots {
  private static final int LATEST_EVENTS = 100;

  private final ActorSystem system;
  private final Feed feed;
  private final RowEvents events;

  /** By a filter's entity types and categories. Absent until the filter has matched a row. */
  private final Map<Set<String>, Boolean> wasAnyTaken = new ConcurrentHashMap<>();

  BlindSpots(ActorSystem system, Feed feed, RowEvents events) {
    this.system = system;
    this.feed = feed;
    this.events = events;
  }

  private static Set<String> entityTypesAndCategories(FeedFilter filter) {
    Set<String> names = new TreeSet<>(filter.conditions().getOrDefault("entityType", Set.of()));
    names.addAll(filter.conditions().getOrDefault("category", Set.of()));
    return names;
  }

  /** Tests whether this reader takes a filter's row, and records that in {@link #wasAnyTaken}. */
  Predicate<FeedRow> taking(FeedFilter filter) {
    Set<String> names = entityTypesAndCategories(filter);
    if (names.isEmpty() || wasAnyTaken.getOrDefault(names, false)) {
      return item -> events.takes(item.row());
    }
    return item -> {
      boolean takes = events.takes(item.row());
      if (!wasAnyTaken.getOrDefault(names, false)) {
        wasAnyTaken.merge(names, takes, Boolean::logicalOr);
      }
      return takes;
    };
  }

  /** The warning for a filter's blind spot, if it has one. */
  CompletionStage<Optional<String>> find(FeedFilter filter) {
    Set<String> names = entityTypesAndCategories(filter);
    if (names.isEmpty() || wasAnyTaken.getOrDefault(names, false)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    FeedFilter ofAnyType = filter.anyEventType(); // Each row shows who writes these streams.
    return feed.findLatest(ofAnyType, Instant.MAX, LATEST_EVENTS)
        .thenApply(oldestTime -> oldestTime.map(FeedOffset::since).orElse(FeedOffset.beginning()))
        .thenCompose(from -> readUntilTaken(ofAnyType, from))
        .thenApply(done -> warningFor(names));
  }

  /** Discards the rows: {@link #taking} leaves the result in {@link #wasAnyTaken}. */
  private CompletionStage<?> readUntilTaken(FeedFilter filter, FeedOffset from) {
    var firstTaken = feed.current(filter, from).filter(taking(filter)::test).take(1);
    return Stages.on(system.dispatcher(), firstTaken.run(system));
  }

  private Optional<String> warningFor(Set<String> names) {
    return wasAnyTaken.getOrDefault(names, true) // Without any row, there is no blind spot.
        ? Optional.empty()
        : Optional.of(
            "it gets no events of %s, because each was %s. Change its name then, so that it begins anew"
                .formatted(names, events.others()));
  }
}
