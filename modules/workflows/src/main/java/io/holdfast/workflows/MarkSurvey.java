// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Describes a place in the feed without its offset, which a restore makes invalid. The description
 * is a time, with the events that this time puts on the wrong side. Not thread-safe.
 */
final class MarkSurvey {
  /** Limits {@link #passed}, which also stays empty if more streams are after the place. */
  private static final int MAX_STREAMS = 100_000;

  /** By stream, the first version that is still to be handled, although it is not later. */
  final Map<String, Long> owed = new TreeMap<>();

  /** By stream, the last event before the place, if there are later ones among those. */
  final Map<String, StartMark.Passed> passed = new TreeMap<>();

  /** The time of the oldest event after the place. */
  long untilMillis = Long.MAX_VALUE;

  private final Map<String, Long> oldest = new HashMap<>();
  private final Map<String, Long> firstAhead = new HashMap<>();

  private MarkSurvey() {}

  /** The parked events are listed after the place was read, so that none falls between them. */
  static CompletionStage<MarkSurvey> of(FeedOffset place, FeedFilter filter, Host host) {
    MarkSurvey survey = new MarkSurvey();
    return host.unhandled()
        .thenAccept(all -> all.forEach(it -> survey.owe(it.streamId(), it.fromVersion())))
        .thenCompose(listed -> host.scan(filter, place, survey::ahead))
        .thenCompose(
            end -> {
              survey.oldest.forEach(survey::owe);
              return survey.findPassed(end, filter, host).thenApply(done -> survey);
            });
  }

  private void owe(String stream, long version) {
    owed.merge(stream, version, Math::min);
  }

  private void ahead(String stream, long version, long timestamp) {
    if (firstAhead.size() < MAX_STREAMS) {
      firstAhead.merge(stream, version, Math::min);
    }
    if (timestamp == Long.MIN_VALUE) {
      owe(stream, version);
    } else if (timestamp <= untilMillis) {
      if (timestamp < untilMillis) {
        oldest.clear();
        untilMillis = timestamp;
      }
      oldest.merge(stream, version, Math::min);
    }
  }

  /** The scan by time also gets events that came after {@code end}. The next one takes them out. */
  private CompletionStage<FeedOffset> findPassed(FeedOffset end, FeedFilter filter, Host host) {
    if (oldest.isEmpty() || firstAhead.size() == MAX_STREAMS) {
      return completedFuture(end);
    }
    return host.scan(filter, FeedOffset.since(Instant.ofEpochMilli(untilMillis)), this::recent)
        .exceptionallyCompose( // The log may no longer reach back that far.
            failure ->
                StageFailures.isPermanent(failure) ? completedFuture(end) : failedFuture(failure))
        .thenCompose(done -> host.scan(filter, end, this::arrived));
  }

  private void recent(String stream, long version, long timestamp) {
    boolean hasRoom = passed.size() < MAX_STREAMS || passed.containsKey(stream);
    if (hasRoom
        && timestamp > untilMillis
        && version < firstAhead.getOrDefault(stream, Long.MAX_VALUE)) {
      passed.merge(stream, new StartMark.Passed(version, timestamp), StartMark.Passed::plus);
    }
  }

  private void arrived(String stream, long version, long timestamp) {
    if (timestamp <= untilMillis || passed.containsKey(stream)) {
      owe(stream, version);
    }
  }
}
