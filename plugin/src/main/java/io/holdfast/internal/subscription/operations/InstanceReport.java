// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of an instance of a subscription.
 *
 * @param paused whether the instance is to pause
 * @param state what the instance was doing at its last report; null if it never reported
 * @param reportedAt the time of that report, by the clock of the instance's node
 * @param running false if it has stopped, or has not reported recently
 * @param idle whether it has just reported that it waits for events that match its filter
 * @param offset the place that the instance has stored
 * @param after the events after the offset; null if it is of another feed
 * @param parkedEvents null if they cannot be counted, since too many were removed lately
 * @param error the last failure of the handler, a warning, or the reason why the offset is refused
 */
public record InstanceReport(
    String subscription,
    int instance,
    boolean paused,
    @Nullable String state,
    @Nullable Instant reportedAt,
    boolean running,
    boolean idle,
    String offset,
    @Nullable Following after,
    @Nullable Long parkedEvents,
    @Nullable String error) {
  /**
   * The events after an offset, of any type.
   *
   * @param events how many they are
   * @param orMore whether there may be more
   * @param seconds how long ago the first of them was recorded
   */
  public record Following(int events, boolean orMore, long seconds) {
    /** For example {@code 12 in 3 s}. */
    @Override
    public String toString() {
      return events == 0
          ? "none"
          : String.format(Locale.ROOT, "%,d%s in %,d s", events, orMore ? " or more" : "", seconds);
    }
  }

  /** The events after an offset, or the reason why nobody can count them. */
  record Counted(@Nullable Following following, @Nullable String error) {}
}
