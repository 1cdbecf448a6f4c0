// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.toCollection;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.query.StreamReader.FeedItem;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscriptionstore.CassandraSubscriptions;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.Retirement;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.stream.javadsl.Sink;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the subscriptions that have unhandled or parked events in some streams. It uses only their
 * stored rows, so they may be paused, stopped, or part of another service. It writes nothing.
 *
 * <p>An event is parked before the offset after it is stored. So the offsets are read first, and an
 * event that is parked meanwhile is found in at least one of both places.
 */
public final class NeededStreams {
  private static final Logger LOG = LoggerFactory.getLogger(NeededStreams.class);

  private final ClassicActorSystemProvider system;
  private final SubscriptionStore store;
  private final StreamReader reader;
  private final Set<String> streamIds;
  private final Map<String, Set<String>> namesByStream = new ConcurrentHashMap<>();

  private NeededStreams(ClassicActorSystemProvider system, String path, Set<String> streamIds) {
    this.system = system;
    this.store = new CassandraSubscriptions(system, path);
    this.reader = StreamReader.ofAll(system, path, CompletableFuture::toCompletableFuture);
    this.streamIds = streamIds;
  }

  /** See {@code SubscriptionProbes.needing}. */
  public static CompletionStage<Map<String, Set<String>>> find(
      ClassicActorSystemProvider system, String path, Set<String> streamIds) {
    return streamIds.isEmpty()
        ? completedFuture(Map.of())
        : new NeededStreams(system, path, streamIds).find();
  }

  private CompletionStage<Map<String, Set<String>>> find() {
    return Stages.translated(
        store
            .findAll()
            .thenComposeAsync(
                all -> Stages.oneByOne(all.entrySet(), one -> check(one.getKey(), one.getValue())),
                SharedThreads.workers())
            .thenApply(done -> namesByStream),
        failure ->
            SubscriptionFailures.of(
                SubscriptionFailures.ALL_STREAMS, failure, /* isChange= */ false));
  }

  private CompletionStage<Void> check(String name, Subscription row) {
    Optional<Retirement> retirement = Retirement.in(row.build());
    if (retirement.filter(Retirement::needsNoEvents).isPresent()) {
      return completedFuture(null);
    }
    Interest interest =
        Interest.of(retirement.isPresent() ? row.withBuild(retirement.get().build()) : row);
    return Stages.oneByOne(
            IntStream.range(0, row.instances()).boxed().toList(),
            instance -> addUnhandled(name, row, instance, interest))
        .thenCompose(done -> new ParkedRows(store, name, row).withRetried())
        .thenAccept(parked -> parked.forEach(event -> add(event.streamId(), name)))
        .exceptionally(failure -> {
          LOG.warn(
              "Subscription '{}' may need any stream of its filter, because its pending events cannot be read: {}",
              name,
              Stages.unwrap(failure).toString());
          interest.filters().forEach(filter -> selectedBy(filter).forEach(id -> add(id, name)));
          return null;
        });
  }

  private CompletionStage<Void> addUnhandled(
      String name, Subscription row, int instance, Interest interest) {
    SliceRange slices = InstanceSlices.slicesOf(instance, row.instances());
    List<FeedFilter> ofInstance = interest.filtersIn(slices);
    return store
        .progress(name, instance)
        .thenApply(reported -> InstanceSlices.within(row.offsetOf(instance, reported), slices))
        .thenComposeAsync(
            offset ->
                Stages.oneByOne(ofInstance, filter -> addFollowing(name, filter, interest, offset)),
            SharedThreads.workers());
  }

  private CompletionStage<Void> addFollowing(
      String name, FeedFilter filter, Interest interest, FeedOffset offset) {
    Set<String> open = selectedBy(filter);
    if (open.isEmpty()) {
      return completedFuture(null);
    }
    return reader
        .readAll(filter, offset)
        .filter(interest::mayGet)
        .map(FeedItem::streamId)
        .filter(open::remove)
        .take(open.size())
        .runWith(Sink.<String>foreach(id -> add(id, name)), system)
        .thenAcceptAsync(done -> {}, SharedThreads.workers());
  }

  private Set<String> selectedBy(FeedFilter filter) {
    return streamIds.stream()
        .filter(filter::includesStream)
        .collect(toCollection(ConcurrentHashMap::newKeySet));
  }

  private void add(String streamId, String name) {
    if (streamIds.contains(streamId)) {
      namesByStream.computeIfAbsent(streamId, id -> new ConcurrentSkipListSet<>()).add(name);
    }
  }
}
