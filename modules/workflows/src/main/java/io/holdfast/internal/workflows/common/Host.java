// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** A manager's subscription, threads and timers on one node. The simulation replaces them. */
public interface Host {
  /** Gets the events of a scan of the feed. */
  interface Visitor {
    /**
     * Returns whether the scan goes on.
     *
     * @param event empty if it cannot be read
     */
    boolean visit(String streamId, long version, Optional<StreamDomainEvent<?>> event);
  }

  /** Reads the events after an offset, and completes with the offset after them. */
  CompletionStage<FeedOffset> scan(FeedFilter filter, FeedOffset from, Visitor visitor);

  /** See {@link SubscriptionProbes#unhandled}. */
  CompletionStage<List<UnhandledEvents>> unhandled();

  /** See {@link SubscriptionProbes#awaitPassed}. */
  CompletionStage<List<UnhandledEvents>> awaitPassed();

  /** Whether an event is handled or discarded. False also if that is not known. */
  CompletionStage<Boolean> isHandled(String streamId, long version);

  /** See {@link SubscriptionProbes#discardMeaningOf}. */
  CompletionStage<Optional<DiscardMeaning>> discardMeaningOf(String streamId, long version);

  /** Whether this node is the one that fires the manager's deadlines. */
  boolean firesDeadlines();

  boolean isStopped();

  /** Retries a call for as long as it fails because of an outage. */
  <T> CompletionStage<T> throughOutages(Supplier<? extends CompletionStage<? extends T>> call);

  /** Completes when the subscription has waited long enough for commands that begin now. */
  CompletableFuture<?> sendingTime();

  /** Completes when the events of a batch have waited long enough for the answers before them. */
  CompletableFuture<?> answeringTime();

  /** Completes when a busy node has usually sent the commands for a number of events. */
  CompletableFuture<?> workingTime(int events);

  Executor executor();
}
