// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.SharedRead;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A subscription's definition as one node has last read it. Thread-safe. */
final class KnownDefinition {
  private record Parsed(String build, Selection selection) {}

  private final EventStore store;
  private final FeedFilter filter;
  private final Build build;
  private final Selection own;
  private final SharedRead<Subscription> reads;
  private volatile Subscription latest;
  private volatile @Nullable Parsed parsed;

  /**
   * @param build this node's
   * @param read reads the stored definition
   */
  KnownDefinition(
      EventStore store,
      FeedFilter filter,
      Build build,
      Subscription first,
      Supplier<CompletionStage<Subscription>> read) {
    this.store = store;
    this.filter = filter;
    this.build = build;
    this.own = new Selection(store, filter);
    this.latest = first;
    this.reads =
        new SharedRead<>(
            () ->
                read.get()
                    .thenApply(
                        found -> {
                          follow(found);
                          return found;
                        }));
  }

  Subscription latest() {
    return latest;
  }

  void follow(Subscription read) {
    latest = read;
  }

  CompletionStage<Subscription> read() {
    return reads.get();
  }

  /** See {@link LocalSubscription#confirmed}. */
  <T> CompletionStage<T> confirmed(Selection used, T fromFeed) {
    return read()
        .thenApply(
            now -> {
              if (!build.countsIn(now)) {
                throw new IllegalStateException(
                    "nodes of another build take the subscription over");
              } else if (!used.isSameAs(selection(now))) {
                throw new IllegalStateException("a rollback has changed which events it reads");
              }
              return fromFeed;
            });
  }

  Selection selection(Subscription in) {
    String text = in.build();
    Parsed last = parsed;
    if (text == null) {
      return own;
    } else if (last == null || !last.build().equals(text)) {
      Build.Stored stored = Build.Stored.parse(text);
      last =
          new Parsed(
              text,
              stored.lineage().awaited().isEmpty()
                  ? own
                  : new Selection(store, filter, build, stored));
      parsed = last;
    }
    return last.selection();
  }
}
