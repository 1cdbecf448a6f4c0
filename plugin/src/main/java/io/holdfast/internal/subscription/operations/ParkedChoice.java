// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import io.holdfast.feed.ParkedEvent;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Selects parked events: all, or those that match one of {@code events}. */
public record ParkedChoice(boolean all, List<Event> events) {
  public static final ParkedChoice ALL = new ParkedChoice(true, List.of());

  /** One event, or with a null version all events of the stream. */
  public record Event(String stream, @Nullable Long version) {}

  public static ParkedChoice of(List<Event> events) {
    return new ParkedChoice(false, List.copyOf(events));
  }

  public static ParkedChoice ofStream(String stream) {
    return of(List.of(new Event(stream, null)));
  }

  public List<ParkedEvent> among(List<ParkedEvent> parked) {
    Set<Event> chosen = Set.copyOf(events);
    return parked.stream()
        .filter(
            row ->
                all
                    || chosen.contains(new Event(row.streamId(), null))
                    || chosen.contains(new Event(row.streamId(), row.version())))
        .toList();
  }
}
