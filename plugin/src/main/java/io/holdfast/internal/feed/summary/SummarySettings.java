// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.summary;

import io.holdfast.internal.settings.Section;
import java.time.Duration;
import java.util.Optional;

/** The interval is empty if the node makes no summaries in the background. */
record SummarySettings(Optional<Duration> interval) {
  static SummarySettings of(Section store) {
    return new SummarySettings(
        store
            .periodOrOff("advanced.feed.summary-interval")
            .filter(time -> store.flag("journal.feed")));
  }
}
