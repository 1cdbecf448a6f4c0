// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows.expiry;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedFilter;
import java.time.Duration;
import java.util.List;

/** Ends the streams of an entity type whose events are all older than a time. */
record IdleRule(String entityType, Duration time) {
  /** A process may wait for a year, and a key is owned for ever, without any further event. */
  private static final List<String> OF_WORKFLOWS =
      List.of(".process", ".deadlines", ".progress", ".start", ".inputs", ".key");

  IdleRule {
    if (requireNonNull(entityType, "entityType").isBlank() || entityType.contains("|")) {
      throw new IllegalArgumentException(
          "entity type '%s': must be the part of the ids before '|', such as Order for Order|17"
              .formatted(entityType));
    } else if (OF_WORKFLOWS.stream().anyMatch(entityType::endsWith)) {
      throw new IllegalArgumentException(
          "entity type '%s': its streams belong to workflows, which need them even while they are idle; use deleteAfter of the process manager, or release the keys"
              .formatted(entityType));
    } else if (requireNonNull(time, "time").compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException(
          "idle time %s: must be at least 1 s, and longer than any pause of a stream that is still needed"
              .formatted(time));
    }
  }

  boolean covers(String streamId) {
    return FeedFilter.entityTypeOf(streamId).equals(entityType);
  }
}
