// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A recorded event of an event store's stream. A stream entity passes it to the journal as a
 * payload, and the journal stores its parts in readable columns.
 *
 * @param data the event as the client sent it
 * @param timestampMillis when it was recorded, in milliseconds since 1970
 * @param transactionId the id shared by the events of one {@link
 *     io.holdfast.eventstore.EventStore#appendAll}; {@code null} for events of other appends. The
 *     journal ignores it when it writes the event
 */
public record RecordedEvent(EventData data, long timestampMillis, @Nullable UUID transactionId) {
  public RecordedEvent {
    requireNonNull(data, "data");
  }

  /** An event of an append to one stream. */
  public RecordedEvent(EventData data, long timestampMillis) {
    this(data, timestampMillis, null);
  }
}
