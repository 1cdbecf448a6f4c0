// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.UnansweredAttempts;
import io.holdfast.serialization.EventData;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Checks whether an earlier attempt of an append, which got no reply, has already stored the events
 * that its retry brings. Without this check, they could be stored twice.
 *
 * <p>The retry carries a version that the stream had reached before its earlier attempts, so their
 * events can only lie after that version. An exact expected version says precisely where. Otherwise
 * the id of the last event is looked up among the stream's recent ids.
 *
 * <p>For example, an append of two events was first sent at version 7, so it ends at version 9 or
 * later. If the recent ids reach back to 9 and lack its last id, nothing was stored. If they do not
 * reach back that far, the retry is <em>untraceable</em>: its outcome stays unknown. Unlike {@link
 * StreamState#decide}, this check also counts events that {@code maxCount} hides.
 */
record EarlierAttempts(
    StreamState stream,
    List<EventData> events,
    ExpectedVersion expected,
    UnansweredAttempts earlier) {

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
      StreamReply.ToAppend idConflict =
          Duplicates.idConflictAt(id, end, expected, stream.version());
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
        ? OptionalLong.of(0) // A deleted stream also meets NoStream, at any version.
        : OptionalLong.empty();
  }

  /** Whether the stream has grown enough since the earlier attempts to contain their events. */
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
