// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.metrics;

import static io.holdfast.internal.metrics.OperationOutcome.CONFLICT;
import static io.holdfast.internal.metrics.OperationOutcome.REJECTED;
import static io.holdfast.internal.metrics.OperationOutcome.SUCCESS;
import static io.holdfast.internal.metrics.OperationOutcome.UNAVAILABLE;
import static io.holdfast.internal.metrics.OperationOutcome.UNKNOWN;
import static io.holdfast.internal.metrics.OperationOutcome.UNREADABLE;

import java.util.Set;

/** The operations that are timed. Each has one timer for each of its outcomes. */
public enum TimedOperation {
  APPEND(
      "holdfast.eventstore.appends",
      "Appends and batches, from the call of the EventStore to its answer",
      Set.of(SUCCESS, REJECTED, CONFLICT, UNAVAILABLE, UNKNOWN)),
  WRITE(
      "holdfast.journal.writes",
      "Writes of persistent actors, fence read included; rejected if any of its events was",
      Set.of(SUCCESS, REJECTED, UNAVAILABLE, UNKNOWN)),
  RECOVERY(
      "holdfast.journal.recoveries",
      "Recoveries of highest sequence numbers, claims included",
      Set.of(SUCCESS, UNAVAILABLE)),
  REPLAY(
      "holdfast.journal.replays",
      "Replays of events to persistent actors",
      Set.of(SUCCESS, UNAVAILABLE, UNREADABLE)),
  DELETION(
      "holdfast.journal.deletions", "Deletions of events", Set.of(SUCCESS, UNAVAILABLE, UNKNOWN)),
  FENCE_READ(
      "holdfast.fence.reads",
      "Reads of the writer's own revocations, each shared by all who wait",
      Set.of(SUCCESS, UNAVAILABLE)),
  CLAIM(
      "holdfast.fence.claims",
      "Streams taken over from their previous owner",
      Set.of(SUCCESS, UNAVAILABLE, UNKNOWN)),
  SNAPSHOT_SAVE(
      "holdfast.snapshots.saves",
      "Snapshots saved",
      Set.of(SUCCESS, REJECTED, UNAVAILABLE, UNKNOWN)),
  SNAPSHOT_LOAD(
      "holdfast.snapshots.loads",
      "Snapshots looked for and loaded",
      Set.of(SUCCESS, UNAVAILABLE, UNREADABLE)),
  SNAPSHOT_DELETION(
      "holdfast.snapshots.deletions",
      "Requests to delete snapshots",
      Set.of(SUCCESS, UNAVAILABLE, UNKNOWN)),
  STATE_WRITE(
      "holdfast.states.writes",
      "Durable states stored or deleted",
      Set.of(SUCCESS, REJECTED, CONFLICT, UNAVAILABLE, UNKNOWN)),
  STATE_LOAD(
      "holdfast.states.loads",
      "Durable states looked for and loaded",
      Set.of(SUCCESS, UNAVAILABLE, UNREADABLE));

  final String meter;
  final String description;

  @SuppressWarnings("ImmutableEnumChecker") // Set.of returns immutable sets
  final Set<OperationOutcome> outcomes;

  TimedOperation(String meter, String description, Set<OperationOutcome> outcomes) {
    this.meter = meter;
    this.description = description;
    this.outcomes = outcomes;
  }

  /** Whether the operation may have taken effect although it failed. Reads have no effect. */
  public boolean mayBeUnknown() {
    return outcomes.contains(UNKNOWN);
  }

  /** Whether the operation tells stored data that cannot be read from an outage. */
  public boolean mayBeUnreadable() {
    return outcomes.contains(UNREADABLE);
  }
}
