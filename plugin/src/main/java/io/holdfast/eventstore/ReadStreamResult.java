// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.OptionalLong;

/**
 * A page of events of one stream, or {@linkplain EventStore#readWholeStream all of them}.
 *
 * @param events the events in version order, or in reverse order if the options asked for it. If an
 *     upcaster split a stored event, its parts have the same version, and keep their order in both
 *     directions
 * @param continueFrom where the next page begins: its {@code fromVersion}, or its {@code toVersion}
 *     when reading in reverse. Present if the range has more stored events than this page, because
 *     of the {@code limit} or the store's {@code max-read-events} or {@code max-read-bytes}; empty
 *     if the range is complete. It can be present even if the page has no events, because an
 *     upcaster dropped them all, or if the rest of the range has none that match the query
 * @param stream the stream when the read began
 * @param readTo the highest version that this page covers. A writer who decides on these events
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
