// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.Unanswered;
import io.holdfast.serialization.EventData;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Finds out whether an unanswered attempt has already stored the events of its retry. {@link
 * AppendGroup} asks before it decides an append. A retry names the <em>ticket</em> of each such
 * attempt, which has a version that the stream had reached before that attempt.
 *
 * <p>Such events lie after the version of that attempt's ticket. An exact expected version says
 * where; otherwise the id of the last event is looked up. For example, two events with a ticket of
 * version 7 end at version 9 or later. If the recent ids reach back to 9 and lack that id, nothing
 * was stored. If they begin later, the outcome stays unknown: the retry is <em>untraceable</em>.
 * Unlike {@link StreamState#decide}, this also counts events that {@code maxCount} hides.
 */
record EarlierAttempts(
    StreamState stream, List<EventData> events, ExpectedVersion expected, Unanswered earlier) {

  /** Whether the recent ids must be read before {@link #find}, even if the expectation fails. */
  boolean needsRecentIds() {
    return mayBeStored()
        && fixedBase().isEmpty()
        && stream.needsRecentIds(ExpectedVersion.any(), /* freshIds= */ false);
  }

  /** The decision about the retry; empty if it is certain that no earlier attempt is stored. */
  Optional<StreamState.Decision> find() {
    if (!mayBeStored()) {
      return Optional.empty();
    } else if (fixedBase().isPresent()) {
      return Optional.of(compareEndingAt(lowestEnd(), stream.refusal(events, expected)));
    }
    RecentIds ids = stream.recentIds();
    String id = events.get(events.size() - 1).id();
    long end = ids == null ? 0 : ids.versionOf(id).orElse(0);
    if (end >= lowestEnd()) {
      StreamReply.ToAppend idConflict = Duplicates.standsAt(id, end, expected, stream.version());
      return Optional.of(compareEndingAt(end, idConflict));
    }
    boolean isRuledOut = ids != null && ids.reachesBackTo(lowestEnd());
    return isRuledOut ? Optional.empty() : Optional.of(untraceable());
  }

  /** The version that the events must follow directly, if the expected version fixes it. */
  private OptionalLong fixedBase() {
    if (expected instanceof ExpectedVersion.Exactly exactly) {
      return OptionalLong.of(exactly.version());
    }
    return expected instanceof ExpectedVersion.NoStream && stream.deletedTo() == 0
        ? OptionalLong.of(0) // Only without a deletion, since a deleted stream meets NoStream, too.
        : OptionalLong.empty();
  }

  /** Whether the events of an earlier attempt fit between its ticket and the stream's end. */
  private boolean mayBeStored() {
    if (earlier.isEmpty() || events.isEmpty()) {
      return false;
    }
    long base = fixedBase().orElse(earlier.afterVersion());
    return base >= earlier.afterVersion() && base <= stream.version() - events.size();
  }

  /** The lowest version that the last event may have. */
  private long lowestEnd() {
    return fixedBase().orElse(earlier.afterVersion()) + events.size();
  }

  /** Decides to compare the retry with the events that end there, unless these are deleted. */
  private StreamState.Decision compareEndingAt(long end, StreamReply.ToAppend ifNotStored) {
    long firstKept = Math.max(end - events.size(), stream.deletedTo()) + 1;
    boolean areDeleted = end <= stream.deletedTo();
    return areDeleted ? untraceable() : new StreamState.Compare(firstKept, ifNotStored);
  }

  private StreamState.Decision untraceable() {
    String why =
        stream.deletedTo() >= lowestEnd()
            ? "the events up to version %s are deleted".formatted(stream.deletedTo())
            : "that is beyond the deduplication-window; read the stream to find out";
    return new StreamState.Untraceable(
        "an attempt without an answer may have stored the events after version %s, and %s"
            .formatted(lowestEnd() - events.size(), why));
  }
}
