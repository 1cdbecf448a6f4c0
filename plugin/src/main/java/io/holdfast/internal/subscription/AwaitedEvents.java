// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stored events of one stream that a call of {@code awaitHandled} waits for. Each reset begins a
 * new <em>generation</em>, which the call carries. Without it, an instance that has not noticed the
 * reset yet would answer "handled" for events that it must handle again.
 *
 * @param fromVersion the first of them
 * @param toVersion the last of them
 * @param recordedAtMillis when they were recorded, by the clock of their node; 0 if that is not
 *     known. It only decides how soon an instance looks for them
 * @param generation the generation of the subscription after the last reset by the caller's node;
 *     {@code null} if that node has made none
 */
public record AwaitedEvents(
    String streamId,
    long fromVersion,
    long toVersion,
    long recordedAtMillis,
    @Nullable UUID generation) {
  public AwaitedEvents(String streamId, long fromVersion, long toVersion, long recordedAtMillis) {
    this(streamId, fromVersion, toVersion, recordedAtMillis, null);
  }

  public AwaitedEvents in(@Nullable UUID latestGeneration) {
    return new AwaitedEvents(streamId, fromVersion, toVersion, recordedAtMillis, latestGeneration);
  }

  /** Whether an instance in that generation can answer: the caller knows of no other one. */
  public boolean mayBeIn(UUID current) {
    return generation == null || generation.equals(current);
  }

  /** Extends this range of versions to the end of a later one. */
  AwaitedEvents to(AwaitedEvents later) {
    long last = Math.max(toVersion, later.toVersion);
    return new AwaitedEvents(streamId, fromVersion, last, later.recordedAtMillis, generation);
  }

  /** The events of an append that match a filter; empty if none does. */
  public static Optional<AwaitedEvents> of(
      List<? extends StreamDomainEvent<?>> appended, FeedFilter filter) {
    List<? extends StreamDomainEvent<?>> wanted =
        appended.stream()
            .filter(event -> filter.includes(event.streamId(), event.type(), event.tags()))
            .toList();
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    StreamDomainEvent<?> last = wanted.get(wanted.size() - 1);
    return Optional.of(
        new AwaitedEvents(
            last.streamId(), wanted.get(0).version(), last.version(), last.timestamp()));
  }
}
