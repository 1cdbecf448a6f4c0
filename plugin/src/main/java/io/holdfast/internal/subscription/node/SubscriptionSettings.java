// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.settings.Section;
import java.time.Duration;

/**
 * The section {@code holdfast.subscription}, parsed and checked once. Its keys are explained in
 * {@code reference.conf}.
 */
public record SubscriptionSettings(
    int checkpointEvents,
    Duration checkpointInterval,
    Duration pollInterval,
    Duration heartbeatInterval,
    int maxAttempts,
    Duration minBackoff,
    Duration maxBackoff,
    String service) {
  /** With the default interval, an hour. */
  public static final int IDLE_HEARTBEATS = 720;

  public static final int MAX_CHECKPOINT_EVENTS = 100_000;

  public static SubscriptionSettings of(Section section) {
    Duration min = section.positiveTime("min-backoff");
    Duration max = section.positiveTime("max-backoff");
    if (max.compareTo(min) < 0) {
      throw section.refused(
          "max-backoff",
          section.text("max-backoff"),
          "at least %s, %s".formatted(section.pathOf("min-backoff"), section.text("min-backoff")));
    }
    Duration checkpoint = section.positiveTime("checkpoint-interval");
    Duration heartbeat = section.positiveTime("heartbeat-interval");
    return new SubscriptionSettings(
        section.integer("checkpoint-events", 1, MAX_CHECKPOINT_EVENTS),
        // A heartbeat stores the offset, too.
        checkpoint.compareTo(heartbeat) < 0 ? checkpoint : heartbeat,
        section.positiveTime("poll-interval"),
        heartbeat,
        section.integer("max-attempts", 1, 1_000),
        min,
        max,
        section.text("service"));
  }

  SubscriptionSettings withCheckpointEvents(int events) {
    return new SubscriptionSettings(
        events,
        checkpointInterval,
        pollInterval,
        heartbeatInterval,
        maxAttempts,
        minBackoff,
        maxBackoff,
        service);
  }

  /** The time without events after which an instance moves its offset on. */
  public Duration idleTime() {
    return heartbeatInterval.multipliedBy(IDLE_HEARTBEATS);
  }

  /** The backoff after one or more consecutive failures. */
  public Duration backoff(int failures) {
    return new Backoff(minBackoff, maxBackoff).after(failures);
  }
}
