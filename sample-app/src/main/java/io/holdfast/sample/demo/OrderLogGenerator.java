// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Generates the order log of a shop. Many orders at a time are placed, paid, picked, shipped,
 * delivered, cancelled and returned. The same seed gives the same log.
 */
final class OrderLogGenerator {
  private static final Instant OPENING = Instant.parse("2026-01-05T08:00:00Z");
  private static final Duration BETWEEN_ORDERS = Duration.ofMinutes(12);

  private OrderLogGenerator() {}

  /**
   * A log with exactly this number of events, ordered by time. The last orders may be incomplete.
   */
  static EventLog generate(long seed, int events) {
    Random random = new Random(seed);
    List<OrderStory.Told> told = new ArrayList<>();
    Instant start = OPENING;
    for (int order = 1; told.size() < events; order++) {
      told.addAll(OrderStory.of(random, String.format(Locale.ROOT, "order-%06d", order), start));
      start = start.plusMillis(random.nextLong(2 * BETWEEN_ORDERS.toMillis()));
    }
    told.sort(Comparator.comparing(OrderStory.Told::time));
    EventLog.Builder log = new EventLog.Builder();
    told.subList(0, events).forEach(event -> log.add(event.streamId(), event.event()));
    return log.build();
  }
}
