// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.settings.Section;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The setting {@code feed.keep-deleted-events} of a store.
 *
 * @param keeps whether the feed keeps the events that actors delete
 * @param time how long it keeps them; empty if they never expire
 * @param path the full path of the setting, for messages
 */
public record DeletionSettings(boolean keeps, Optional<Duration> time, String path) {
  private static final String KEY = "feed.keep-deleted-events";
  private static final Duration LONGEST_INTERVAL = Duration.ofHours(6);
  private static final int STEPS = 24; // Fewer than the deletions that KeptDeletions can hold.

  public static DeletionSettings of(Section store) {
    String value = store.text(KEY);
    if (value.equals("forever")) {
      return new DeletionSettings(true, Optional.empty(), store.pathOf(KEY));
    }
    try {
      Optional<Duration> time = store.periodOrOff(KEY);
      return new DeletionSettings(time.isPresent(), time, store.pathOf(KEY));
    } catch (IllegalArgumentException wrong) {
      throw store.refused(KEY, value, "off, forever, or a time above zero, such as 7 days");
    }
  }

  /** The precision with which the times of deletions are stored. "Forever" counts as a year. */
  Duration step() {
    return Collections.max(
        List.of(Maintenance.INTERVAL, time.orElse(Duration.ofDays(365)).dividedBy(STEPS)));
  }

  /** The pause after which an owner removes the rows of expired events again. */
  Duration interval() {
    return Collections.min(List.of(step(), LONGEST_INTERVAL));
  }
}
