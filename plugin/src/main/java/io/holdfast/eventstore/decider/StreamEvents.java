// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import java.util.List;

/**
 * The events that a decision appends to one of {@link SeveralStreams}. Create it with {@link
 * CommandService#events}. Immutable.
 */
public final class StreamEvents {
  final CommandService<?, ?, ?> service;
  final String streamId;
  final List<?> events;

  StreamEvents(CommandService<?, ?, ?> service, String streamId, List<?> events) {
    this.service = service;
    this.streamId = streamId;
    this.events = events;
  }
}
