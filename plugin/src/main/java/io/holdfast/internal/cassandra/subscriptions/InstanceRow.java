// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.subscriptions;

import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an instance of a durable subscription.
 *
 * @param owner the one that may store offsets, a time UUID
 * @param progress null if none was stored yet
 */
public record InstanceRow(UUID owner, @Nullable Progress progress) {
  /**
   * The progress that an owner stores.
   *
   * @param generation the subscription's generation that the offset belongs to
   * @param offset the offset after the last event that was handled, as a string
   * @param state what the instance is doing, as one word
   * @param attempts how often the current work of the instance has failed
   * @param error the last failure
   * @param at the time of this report, by the clock of the instance's node
   * @param pulse the node's sign of life, whose beats renew this report
   */
  public record Progress(
      UUID generation,
      String offset,
      String state,
      int attempts,
      @Nullable String error,
      Instant at,
      @Nullable UUID pulse) {}
}
