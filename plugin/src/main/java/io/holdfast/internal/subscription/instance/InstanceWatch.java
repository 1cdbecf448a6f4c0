// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.PassedOffsets;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.metrics.SubscriptionMeters;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Connects an instance with its node, and shows its state in meters and problems. Used on the event
 * loop only.
 */
final class InstanceWatch implements InstanceHost {
  /** With the default backoff, three seconds. */
  private static final int REPORTED_FAILURES = 5;

  private final LocalSubscription local;
  private final int number;
  private final Instant createdAt = Instant.now();
  private final Measurements measurements;
  private final SubscriptionMeters meters;
  private @Nullable FeedOffset lastOffset;

  InstanceWatch(LocalSubscription local, int number) {
    this.local = local;
    this.number = number;
    this.measurements = Measurements.get(local.system());
    this.meters = local.meters();
  }

  @Override
  public CompletionStage<Optional<Subscription>> nextPoll() {
    return local.nextPoll();
  }

  @Override
  public CompletionStage<?> confirm() {
    return local.confirmed(local.selection(local.definition()), Done.getInstance());
  }

  @Override
  public void stuck(String problem) {
    measurements.report(Problem.SUBSCRIPTION_STUCK, problem);
  }

  @Override
  public void failed() {
    meters.failed();
  }

  @Override
  public boolean isStopping() {
    return local.isNodeStopping();
  }

  /** Must be called in each poll interval. */
  void look(EventProcessor processor, ParkedStreams parked) {
    InstanceProgress progress = processor.progress();
    meters.set(
        number,
        new SubscriptionMeters.Instance(
            progress.state().name().toLowerCase(Locale.ROOT), processor.lag(), parked.count()));
    if (progress.attempts() >= REPORTED_FAILURES) {
      report(
          Problem.SUBSCRIPTION_FAILING,
          "has failed %s times in a row".formatted(progress.attempts()));
    }
    if (parked.count() > 0) {
      report(Problem.SUBSCRIPTION_PARKED, "has parked events: " + parked.count());
    }
    // During a rebuild, a replay would search the feed for events that the instance reaches anyway.
    boolean standsStill = progress.offset().equals(lastOffset);
    lastOffset = progress.offset();
    parked.look(
        event ->
            !local.definition().paused()
                && (standsStill || PassedOffsets.hasPassed(progress.offset(), event)));
  }

  /** Must be called instead of {@link #look} until the instance is taken over. */
  void starting() {
    meters.set(
        number,
        new SubscriptionMeters.Instance("starting", Duration.between(createdAt, Instant.now()), 0));
  }

  private void report(Problem problem, String text) {
    measurements.report(
        problem, "Instance %s of subscription '%s' %s".formatted(number, local.name(), text));
  }

  void close() {
    meters.remove(number);
  }
}
