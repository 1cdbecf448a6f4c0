// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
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

  /** Reads only the streams of the chosen events. */
  public CompletionStage<List<ParkedEvent>> read(ParkedRows rows) {
    Map<String, Long> lastVersions = new HashMap<>();
    for (Event event : events) {
      lastVersions.merge(
          event.stream(), Objects.requireNonNullElse(event.version(), Long.MAX_VALUE), Math::max);
    }
    return all ? rows.all() : rows.upTo(lastVersions).thenApply(this::among);
  }

  public List<ParkedEvent> among(List<ParkedEvent> parked) {
    Set<Event> chosen = Set.copyOf(events);
    return parked.stream()
        .filter(row ->
            all
                || chosen.contains(new Event(row.streamId(), null))
                || chosen.contains(new Event(row.streamId(), row.version())))
        .toList();
  }
}
