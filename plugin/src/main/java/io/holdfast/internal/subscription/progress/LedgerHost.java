// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.internal.subscription.handler.OffsetText;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.Resolutions;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Gives a read model in SQL, a {@link LedgerStore}, access to its subscription in Cassandra. Within
 * its transaction, a rebuild gets the new offsets from {@link #beginnings}. It then calls {@link
 * #rebuilding}, which removes Cassandra's rows of the parked events that the rebuild forgets.
 */
record LedgerHost(LocalSubscription local) implements LedgerStore.Host {
  @Override
  public CompletionStage<List<String>> beginnings(Optional<FeedOffset> from) {
    return local
        .read()
        .thenCompose(definition -> {
          requireNoRescaling(definition, definition.instances()); // Any number will do here.
          return local
              .events()
              .findOffset(from.orElse(definition.beginning()))
              .thenApply(begin -> OffsetText.divided(begin, definition.instances()))
              .thenApply(offsets -> offsets.stream().map(OffsetText::text).toList());
        });
  }

  @Override
  public CompletionStage<Void> rebuilding(int instances, Map<String, Set<Long>> parked) {
    return local
        .read()
        .thenCompose(definition -> {
          requireNoRescaling(definition, instances);
          ParkedRows rows = local.parked(definition);
          return Stages.oneByOne(
              new TreeMap<>(parked).entrySet(),
              stream -> removeFrom(rows, stream.getKey(), Collections.min(stream.getValue())));
        });
  }

  /** Removes a stream's whole queue, from the first version that the ledger lists. */
  private CompletionStage<Void> removeFrom(ParkedRows rows, String streamId, long version) {
    return rows.ofStream(streamId, version, Long.MAX_VALUE)
        .thenCompose(found -> Stages.oneByOne(found, row -> remove(rows, row)));
  }

  /** A stamp that changes with each request to resume; empty while the subscription is paused. */
  @Override
  public CompletionStage<OptionalLong> lastResume() {
    return local
        .read()
        .thenApply(row -> row.paused() ? OptionalLong.empty() : OptionalLong.of(row.pauseStamp()));
  }

  @Override
  public CompletionStage<Void> requireUnerased(List<FeedEvent> parts) {
    return local.handling().requireUnerased(parts);
  }

  @Override
  public boolean skipsEarlierErasures() {
    return local.handling().erasures().filter(ErasureHandling::skipsEarlier).isPresent();
  }

  @Override
  public String node() {
    return local.node().address();
  }

  @Override
  public Set<String> failedOverNodes() {
    return local.failedOver().orElse(Set.of());
  }

  @Override
  public boolean isClosed() {
    return local.isClosed();
  }

  /** First removes any old record of a discard, which would drop the event after a restore. */
  private static CompletionStage<Void> remove(ParkedRows rows, ParkedEvent event) {
    return new Resolutions(rows)
        .remove(event.streamId(), event.version())
        .thenCompose(done -> rows.rowsOf(event))
        .thenCompose(rows::removeRows);
  }

  private void requireNoRescaling(Subscription definition, int instances) {
    if (definition.isRescaling() || definition.instances() != instances) {
      throw new RejectedException(
          SubscriptionFailures.ALL_STREAMS,
          "read model '%s' is changing its number of instances. Rebuild it when that is done"
              .formatted(local.name()));
    }
  }
}
