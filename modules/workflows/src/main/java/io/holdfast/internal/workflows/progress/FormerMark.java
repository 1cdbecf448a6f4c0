// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.StageFailures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The place that a manager's subscription had reached when a build first ran it. Not thread-safe.
 *
 * <p>Offsets have no order, so an event cannot be compared with the place. If it is not younger
 * than the mark, a scan of the feed from the place decides. After a restore, or after {@code
 * feed.retention}, the feed no longer has the place, and its time with the listed exceptions
 * decides alone.
 */
final class FormerMark {
  /** With more streams in its backlog, a scan is given up. */
  private static final int MAX_OWED = 100_000;

  /** The events of a stream up to a version. The time excludes those that reuse a lost version. */
  record Passed(long version, long millis) {}

  final long storedMillis;

  /** Each event that the subscription had ahead at the mark is later, or is {@link #owed}. */
  private final long untilMillis;

  /** By stream, the first version that is not before the mark, whatever its timestamp. */
  private final Map<String, Long> owed;

  /** By stream, events that are before the mark although their timestamps are later. */
  private final Map<String, Passed> passed;

  private Optional<FeedOffset> scannedTo;

  FormerMark(
      FeedOffset place,
      long storedMillis,
      long untilMillis,
      Map<String, Long> owed,
      Map<String, Passed> passed) {
    this.passed = passed;
    this.scannedTo = Optional.of(place);
    this.storedMillis = storedMillis;
    this.untilMillis = Math.min(untilMillis, storedMillis);
    this.owed = new HashMap<>(owed);
  }

  /** Removes the events before the mark from a list. */
  CompletionStage<?> removeEarlier(List<FeedEvent> events, Host host, FeedFilter filter) {
    return events.stream().noneMatch(this::mayBeEarlier)
        ? completedFuture(false)
        : scan(host, filter).thenApply(done -> events.removeIf(this::mayBeEarlier));
  }

  private boolean mayBeEarlier(FeedEvent item) {
    StreamDomainEvent<?> event = item.event();
    Passed last = passed.get(event.streamId());
    boolean isPassed =
        last != null && event.version() <= last.version() && event.timestamp() <= last.millis();
    return (isPassed || event.timestamp() <= (scannedTo.isPresent() ? storedMillis : untilMillis))
        && event.version() < owed.getOrDefault(event.streamId(), Long.MAX_VALUE);
  }

  private CompletionStage<Void> scan(Host host, FeedFilter filter) {
    if (scannedTo.isEmpty()) {
      return completedFuture(null);
    }
    return host.scan(filter, scannedTo.get(), this::follows)
        .thenApply(Optional::of)
        .exceptionallyCompose(failure ->
            StageFailures.isPermanent(failure)
                ? completedFuture(Optional.empty())
                : failedFuture(failure))
        .thenAccept(end -> scannedTo = end.filter(any -> owed.size() < MAX_OWED));
  }

  private boolean follows(String streamId, long version, Optional<StreamDomainEvent<?>> event) {
    long timestamp = event.map(StreamDomainEvent::timestamp).orElse(Long.MIN_VALUE);
    if (timestamp <= storedMillis && owed.size() < MAX_OWED) {
      owed.merge(streamId, version, Math::min);
    }
    return true;
  }
}
