// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.InstanceHandler;
import io.holdfast.internal.subscription.Retry;
import io.holdfast.internal.subscription.RetryWarnings;
import io.holdfast.internal.subscription.SubscriptionSettings;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything that an instance uses.
 *
 * @param subscription the name of the subscription
 * @param instance the number of the instance, from 0
 * @param instances the number of instances, which decides the slices of the feed
 * @param ahead reads the events after an offset that are stored now
 * @param end the present end of the feed
 */
record InstanceEnvironment(
    String subscription,
    int instance,
    int instances,
    SubscriptionSettings settings,
    EventLoop loop,
    InstanceStore store,
    InstanceFeed feed,
    InstanceHandler handler,
    Function<FeedOffset, CompletionStage<EventsAhead>> ahead,
    Supplier<CompletionStage<FeedOffset>> end,
    RetryWarnings retryWarnings,
    ParkedStreams parked,
    InstanceHost host) {
  private static final Logger LOG = LoggerFactory.getLogger(SubscriptionInstance.class);

  /** Begins an operation that is retried with the configured backoff. */
  <T> Retry<T> retry(Retry.Operation<T> operation) {
    return Retry.start(loop, settings::backoff, operation);
  }

  /** A later offset with no event for the instance before it; empty if there is an event. */
  CompletionStage<Optional<FeedOffset>> moveOn(FeedOffset offset) {
    // The events are read last, so that none before the end is missed.
    return end.get()
        .thenCompose(
            later ->
                ahead
                    .apply(offset)
                    .thenApply(
                        events ->
                            events.lag().events() == 0 ? Optional.of(later) : Optional.empty()));
  }

  /** Logs something that the operator should know. */
  void warn(String event) {
    LOG.warn(ofInstance(event));
  }

  /** Reports that the instance makes no progress. */
  void reportStuck(String problem) {
    host.stuck(ofInstance(problem));
  }

  private String ofInstance(String event) {
    return "Instance %s of subscription '%s' %s".formatted(instance, subscription, event);
  }

  /** Logs a failure of storage that the instance overcomes by itself. Frequent ones are counted. */
  void warnOfRetry(String operation, Throwable failure) {
    int failures = retryWarnings.count(loop);
    if (failures > 0) {
      warn(
          "cannot %s yet, and tries again%s: %s"
              .formatted(
                  operation,
                  failures == 1 ? "" : " (failure %s since the last warning)".formatted(failures),
                  failure));
    }
  }
}
