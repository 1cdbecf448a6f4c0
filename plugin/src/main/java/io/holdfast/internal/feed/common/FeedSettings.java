// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.common;

import io.holdfast.internal.settings.Section;
import java.time.Duration;
import java.util.Optional;

/**
 * The sections {@code feed} and {@code advanced.feed} of a store, parsed and checked once. {@code
 * reference.conf} explains their keys.
 *
 * @param retention how long rows of the logs are kept; empty for ever
 * @param settleTimeoutPath the path of {@code settleTimeout}, for messages
 */
public record FeedSettings(
    Optional<Duration> retention,
    Duration retentionInterval,
    Duration pollInterval,
    Duration hintedPollInterval,
    Duration settleDelay,
    Duration settleTimeout,
    String settleTimeoutPath,
    int maxEventsAhead,
    int maxParallelReads) {
  public static FeedSettings of(Section store) {
    Section section = store.section("feed");
    Section advanced = store.section("advanced.feed");
    return new FeedSettings(
        section.periodOrOff("retention"),
        advanced.positiveTime("retention-interval"),
        section.positiveTime("poll-interval"),
        advanced.positiveTime("hinted-poll-interval"),
        advanced.positiveTime("settle-delay"),
        section.positiveTime("settle-timeout"),
        section.pathOf("settle-timeout"),
        advanced.integer("max-events-ahead", 1, 100_000),
        advanced.integer("max-parallel-reads", 1, 1_000));
  }
}
