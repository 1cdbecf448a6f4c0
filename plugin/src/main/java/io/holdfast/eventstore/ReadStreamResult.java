// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.OptionalLong;

/**
 * Events of one stream: a whole range, or its first part.
 *
 * @param events the events in version order, or in reverse order if the options asked for it. If an
 *     upcaster split a stored event, its parts have the same version, and keep their order in both
 *     directions
 * @param continueFrom where the next read begins: its {@code fromVersion}, or its {@code toVersion}
 *     when reading in reverse. Empty if the range is complete, as it always is for a read without a
 *     {@code limit} or {@code pageBytes}. It can be present even if the result has no events,
 *     because an upcaster dropped them all, or if the rest of the range has none that match the
 *     query
 * @param stream the stream when the read began
 * @param readTo the highest version that this result covers. A writer who decides on these events
 *     passes it to {@link ExpectedVersion#noneMatching}; after reading several pages, it passes the
 *     highest
 */
public record ReadStreamResult(
    List<StreamDomainEvent<?>> events, OptionalLong continueFrom, StreamInfo stream, long readTo) {
  public ReadStreamResult {
    events = List.copyOf(requireNonNull(events, "events"));
    requireNonNull(continueFrom, "continueFrom");
    requireNonNull(stream, "stream");
  }

  /** The stream's version when the read began; 0 if the stream never had an event. */
  public long currentVersion() {
    return stream.version();
  }
}
