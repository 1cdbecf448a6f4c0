// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.internal.settings.ReadSettings;
import io.holdfast.internal.settings.Section;
import java.time.Duration;

/**
 * The limits that all streams of a store share on one node. {@code reference.conf} explains them.
 *
 * @param section the path of the section that sets them
 * @param burst more than {@code maxQueuedCalls} may wait until the first of them has waited this
 *     long
 */
public record NodeLimits(
    String section,
    int maxActiveStreams,
    int maxConcurrentCalls,
    int maxQueuedCalls,
    Duration burst,
    long maxCallBytes) {
  static final NodeLimits NONE =
      new NodeLimits(
          "",
          Integer.MAX_VALUE,
          Integer.MAX_VALUE,
          Integer.MAX_VALUE,
          Duration.ZERO,
          Long.MAX_VALUE);

  private static final int HEAP_PER_STREAM = 16 << 10;
  private static final int MOST_STREAMS = 100_000_000;

  /**
   * The default of {@code max-queued-calls}. A user who sets a shorter queue wants a quick refusal,
   * also in a burst.
   */
  private static final int LONG_QUEUE = 50_000;

  static NodeLimits of(Section section, String path) {
    int maxQueuedCalls = section.integer("max-queued-calls", 0, 10_000_000);
    return new NodeLimits(
        path,
        section.text("max-active-streams").equals("auto")
            ? (int) Math.min(MOST_STREAMS, ReadSettings.HEAP / HEAP_PER_STREAM)
            : section.integer("max-active-streams", 1, MOST_STREAMS),
        section.integer("max-concurrent-calls", 1, 1_000_000),
        maxQueuedCalls,
        maxQueuedCalls < LONG_QUEUE
            ? Duration.ZERO
            : section.positiveTime("append-timeout").dividedBy(6),
        section.text("max-call-bytes").equals("auto")
            ? ReadSettings.HEAP / 4
            : section.bytes("max-call-bytes", 1 << 20, Integer.MAX_VALUE));
  }
}
