// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds out whose data a stream has. It remembers how far it has read. Thread-safe. */
final class StreamSubjects {
  private static final int MAX_STREAMS = 1_000;

  private record Known(long readTo, Set<String> subjects) {}

  private final EventStore store;
  private final Map<String, Known> known = new ConcurrentHashMap<>();

  StreamSubjects(EventStore store) {
    this.store = store;
  }

  /** The subjects of a stream together with a further one; empty if they are more than one. */
  CompletionStage<Optional<Set<String>>> of(String streamId, @Nullable String further) {
    Known before = known.getOrDefault(streamId, new Known(0, Set.of()));
    if (before.subjects().size() > 1) {
      return completedFuture(Optional.empty());
    }
    Set<String> subjects = new HashSet<>(before.subjects());
    Predicate<ReadStreamResult> collect =
        page -> {
          page.events().stream()
              .map(StreamDomainEvent::subject)
              .filter(subject -> subject != null && subjects.size() <= 1)
              .forEach(subjects::add);
          remember(streamId, new Known(page.readTo(), Set.copyOf(subjects)));
          return subjects.size() <= 1;
        };
    ReadStreamOptions unread = ReadStreamOptions.all().fromVersion(before.readTo() + 1);
    return Reads.pages(store, streamId, unread, collect)
        .thenApply(
            done -> {
              Optional.ofNullable(further).ifPresent(subjects::add);
              return subjects.size() <= 1 ? Optional.of(subjects) : Optional.empty();
            });
  }

  /** Forgets the shortest stream, which is the cheapest to read again. */
  private void remember(String streamId, Known found) {
    known.put(streamId, found);
    if (known.size() > MAX_STREAMS) {
      known.entrySet().stream()
          .min(Comparator.comparingLong(entry -> entry.getValue().readTo()))
          .ifPresent(shortest -> known.remove(shortest.getKey()));
    }
  }
}
