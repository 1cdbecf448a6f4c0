// SPDX-License-Identifier: Apache-2.0
package io.holdfast.feed;

import io.holdfast.internal.feed.offset.FeedPosition;
import java.time.Instant;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * An event that a durable subscription has set aside, because its handler could not handle it or
 * because it could not be deserialized.
 *
 * @param instance the instance that has the event's stream, from 0
 * @param streamId the id of the event's stream
 * @param version the event's version in its stream
 * @param offset the position after the event in the feed
 * @param attempts how many times the handler was called with the event, or the event was read; 0 if
 *     it is only waiting, behind an earlier event of its stream or for a newer build
 * @param error the failure of the last attempt; without messages if the event has a subject
 * @param parkedAt when the event was parked, by the clock of the instance's node
 * @param generation distinguishes the times that the same event was parked
 */
public record ParkedEvent(
    int instance,
    String streamId,
    long version,
    FeedOffset offset,
    int attempts,
    String error,
    Instant parkedAt,
    UUID generation) {
  /**
   * The parked part of an event that an upcaster has split, from 0; empty if the whole event is
   * parked.
   */
  public OptionalInt part() {
    int used = FeedPosition.of(offset).usedParts(streamId);
    return used == 0 ? OptionalInt.empty() : OptionalInt.of(used - 1);
  }
}
