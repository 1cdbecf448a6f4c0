// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.internal.entity.EventStoreSettings.ReadBytes;
import java.time.Duration;

/** Settings of streams that tests reach the limits of. */
final class TestSettings {
  static final RecentIds.Window WINDOW = new RecentIds.Window(100, 1_000);

  private TestSettings() {}

  /** The journal may take three seconds. */
  static EventStoreSettings of(int maxBatchEvents, int maxWriteBytes) {
    return new EventStoreSettings(
        "holdfast",
        "journal",
        "type",
        "",
        Duration.ofSeconds(1),
        10,
        Duration.ZERO,
        NodeLimits.NONE,
        100,
        1_000_000,
        new StreamLimits(
            "holdfast.event-store", 100, 1_000, 1_000, maxBatchEvents, "nothing", "nothing"),
        maxWriteBytes,
        100,
        new ReadBytes(1_000_000, 1_000_000, 1_000_000),
        WINDOW,
        new EventIndex.Limits(10, 5),
        Duration.ofHours(1),
        Duration.ofSeconds(1),
        Duration.ofSeconds(30),
        Duration.ofSeconds(3),
        true);
  }
}
