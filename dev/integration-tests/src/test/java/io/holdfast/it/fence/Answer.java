// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import io.holdfast.journal.JournalException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of an append, as its caller was told.
 *
 * @param lastSequenceNr of the events, if they are acknowledged; else 0
 * @param failure why they are not
 */
record Answer(Outcome outcome, long lastSequenceNr, @Nullable Throwable failure) {
  enum Outcome {
    ACKNOWLEDGED,
    /** May be stored, or may be yet. */
    UNKNOWN,
    /** Not stored, and never will be. */
    UNAVAILABLE
  }

  static Answer acknowledged(long lastSequenceNr) {
    return new Answer(Outcome.ACKNOWLEDGED, lastSequenceNr, null);
  }

  static Answer failed(Outcome outcome, Throwable failure) {
    return new Answer(outcome, 0, failure);
  }

  /** The outcome for events, when their last sequence number arrives or fails to. */
  static CompletableFuture<Answer> of(CompletableFuture<Long> lastSequenceNr) {
    return lastSequenceNr
        .thenApply(Answer::acknowledged)
        .exceptionallyCompose(failure ->
            failure.getCause() instanceof JournalException journal
                ? CompletableFuture.completedFuture(failed(outcome(journal), journal))
                : CompletableFuture.failedFuture(failure));
  }

  private static Outcome outcome(JournalException failure) {
    return failure.outcome() == JournalException.Outcome.UNAVAILABLE
        ? Outcome.UNAVAILABLE
        : Outcome.UNKNOWN;
  }

  boolean isAcknowledged() {
    return outcome == Outcome.ACKNOWLEDGED;
  }

  /** Where the events must stand in a history: its part that they take, or an empty list. */
  List<String> placeIn(List<String> history, int events) {
    return lastSequenceNr <= history.size()
        ? history.subList((int) lastSequenceNr - events, (int) lastSequenceNr)
        : List.of();
  }
}
