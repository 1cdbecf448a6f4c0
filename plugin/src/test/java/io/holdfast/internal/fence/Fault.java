// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

/**
 * Bugs that the search must find. Each is planted where the protocol meets its surroundings, so
 * that the code under search is the code that production runs.
 */
enum Fault {
  NONE,
  /** The previous owner is never told. */
  NO_REVOCATION,
  /** A writer that takes a stream from itself tells nobody. */
  NO_REVOCATION_OF_ONESELF,
  /** The writers that meant to create a stream are not told of its first claim. */
  NO_REVOCATION_OF_BIRTHS,
  /** Of several writers that meant to create a stream one is told of its first claim. */
  ONE_BIRTH_REVOKED,
  /** The first claim of a stream looks for births once. */
  CLAIM_LOOKS_ONCE,
  /** A writer that creates a stream looks for other births before its own one stands. */
  LOOK_BEFORE_BIRTH,
  /** A writer that creates a stream writes events before it has looked for other births. */
  EVENTS_BEFORE_LOOK,
  /** A writer does not tell an early birth from its birth of a stream that it has forgotten. */
  OWN_BIRTHS_TAKEN_FOR_ONE,
  /** The previous owner is told after the claim's conditional update. */
  REVOCATION_AFTER_TAKING,
  /** The readers' copy of a revocation is stored before the one in the writer's inbox. */
  REVOCATION_COPIED_FIRST,
  /** A claim goes on while the readers' copy of its revocation is in flight. */
  REVOCATION_COPY_NOT_AWAITED,
  /** Writes are acknowledged without a look at the inbox. */
  NO_FENCE_READ,
  /** A batch is acknowledged by a fence read that began before its rows were stored. */
  STALE_FENCE_READ,
  /** A writer that recovers its stream believes its memory, without a look at the inbox. */
  MEMORY_TRUSTED,
  /** A claim does not clear what the previous owner has on the wire. */
  NO_CLEARING,
  /** A claim does not repeat the clearing of the epoch before. */
  NO_REPEATED_CLEARING,
  /** A claimer does not look whether the last batch is whole. */
  TAIL_TAKEN_FOR_WHOLE,
  /** The tail and its batch are read without their content. */
  TAIL_READ_IN_PART,
  /**
   * Nothing but the last row that is there tells where a batch ends, and the read of an epoch
   * repairs one row.
   */
  EPOCH_READ_REPAIRS_ONE_ROW,
  /** A batch is read in two pages, and taken for whole after the first. */
  BATCH_READ_IN_TWO_PAGES,
  /** A row without content is taken for one that had none. */
  FILLER_TOLD_BY_ABSENCE,
  /** An actor hears of a rejection before the event's sequence number is used up. */
  REJECTION_NOT_FILLED,
  /** A writer skips a gap although its stream has events. */
  SKIP_OVER_EVENTS,
  /** A claimer does not end a deletion that its predecessor recorded. */
  DELETION_NOT_ENDED,
  /** A writer that repeats a deletion believes that the first one came to its end. */
  REPEATED_DELETION_SKIPPED,
  /** A claimer does not notice that the owner has deleted events meanwhile. */
  CLAIM_MISSES_DELETION,
  /** A claimer does not notice that the owner has changed the kind of the last cut meanwhile. */
  CLAIM_MISSES_TRUNCATION,
  /** A writer goes on in its epoch after a write of unknown outcome. */
  EPOCH_KEPT_IN_DOUBT,
  /** A request that got no answer is said not to have been sent. */
  NO_ANSWER_TAKEN_FOR_NOT_SENT,
  /** A reader without the actor trusts what it read first. */
  READER_WITHOUT_CHECK,
  /** A reader without the actor does not look at the owner's inbox. */
  READER_WITHOUT_REVOCATIONS,
  /** A reader without the actor looks at the owner's inbox last. */
  READER_CHECKS_INBOX_LAST,
  /** A reader without the actor does not look whether the last batch is whole. */
  READER_TAKES_TAIL_FOR_WHOLE,
  /** A reader without the actor takes all rows after the head for the present owner's. */
  READER_TRUSTS_LATE_ROWS,
  /** A reader takes the first rows of a new owner's batch for the tail that it has replaced. */
  READER_TRUSTS_REPLACED_TAIL,
  /** A writer removes a revocation as soon as it has read it. */
  REVOCATION_REMOVED_AT_ONCE,
  /** Nobody notices that time has passed, and revocations expired. */
  CLOCKS_STAND_STILL,
  /** A claim does not say how far a reader must have come elsewhere. */
  NO_DEPENDENCIES,
  /** A claim depends on the previous owner's log, and not on the one that proves the tail. */
  NO_DEPENDENCY_ON_PROVER,
  /**
   * A claim of a stream whose events are all deleted depends on no log, nor does it end the
   * deletion: either is enough.
   */
  NO_DEPENDENCY_ON_DELETED,
  /** A claim logs nothing again. */
  NO_ADOPTION,
  /** A claim logs the last batch again, and none before it. */
  TAIL_ADOPTED_ALONE,
  /** A log does not say what was not acknowledged. */
  VOID_NOT_PUBLISHED,
  /** A batch is acknowledged when its row is stored, although the marker before it is missing. */
  MARKER_NOT_AWAITED,
  /** A reader of the logs takes the last row before it is final. */
  DELIVERY_BEFORE_FINAL,
  /** A reader passes an early entry whose batch is missing, and does not revoke its epoch. */
  EARLY_ENTRY_PASSED,
  /** A reader that reads the streams first begins after rows that are not final. */
  POSITIONS_AFTER_OPEN_ROWS,
  /** Batches of several rows get early entries, so that a part of one looks like damage. */
  SEVERAL_ROWS_LOGGED_EARLY,
  /** A reader that reads the streams first takes its positions in the logs after that. */
  POSITIONS_AFTER_STREAMS,
  /** A reader that is to read the streams first goes on in the logs before it has read them. */
  LOGS_BESIDE_STREAMS,
  /** A reader that reads the streams first takes a last batch in doubt for history. */
  DOUBT_TAKEN_FOR_HISTORY,
  /** A reader that reads the streams first does not look for a batch in doubt in its log. */
  DOUBT_LEFT_OUT,
  /** Rows of a log are deleted while a batch that was issued before them is under way. */
  ROWS_DELETED_TOO_EARLY,
  /** A writer does not record the batches that have failed. */
  FAILURE_NOT_RECORDED,
  /** A failed batch's row may be deleted while its record is still in flight. */
  RECORD_NOT_AWAITED,
  /** Rows of a log are deleted that a durable subscription has not read. */
  UNREAD_ROWS_DELETED,
  /** A reader of the feed passes over rows that are deleted. */
  DELETED_ROWS_SKIPPED,
  /** A claimer takes a deleted row for one that was never there. */
  DELETED_TAKEN_FOR_MISSING,
  /** A writer is put on the list of writers only with the first row of its log. */
  LISTED_WITH_FIRST_ROW,
  /** A writer completes a cut-off claim by a recovery, which takes the stream from any owner. */
  CUT_OFF_CLAIM_RECOVERS,
  /** A sweep looks only for batches of the stream's present epoch. */
  SWEEP_STOPS_AT_HEAD,
  /** A writer is not told that its log is closed. */
  CLOSED_WITHOUT_NOTICE,
  /** A log is closed without a look at its writer's streams. */
  CLOSED_WITHOUT_SWEEP,
  /** A log is closed without a look at the streams that its writer has lost. */
  LOST_STREAMS_NOT_INSPECTED,
  /** A closed log ends where it did before the sweep. */
  END_READ_BEFORE_SWEEP,
  /** A claim trusts rows after the limit of a log. */
  CLAIM_IGNORES_LIMIT,
  /** Rows after the limit of a log say which rows may be deleted. */
  DELETION_IGNORES_LIMIT,
  /** A claim does not look whether the row with its adoption is in a closed log. */
  ADOPTION_NOT_CONFIRMED,
  /** A claim relies on a recorded adoption, and does not make readers wait for its row. */
  NO_DEPENDENCY_ON_ADOPTER,
  /** A writer removes a revocation while it may still acknowledge a batch of that epoch. */
  REVOCATION_REMOVED_DURING_BATCH,
  /** A seal does not name the streams in doubt. */
  SEAL_WITHOUT_DOUBTS,
  /** A seal does not say where its log ends. */
  SEAL_WITHOUT_LOG_END,
  /** A seal lacks the dependencies that no log row has published. */
  SEAL_WITHOUT_DEPENDENCIES,
  /** A writer stores its seal while an operation is in flight. */
  SEALED_DURING_OPERATION,
  /** A writer begins operations after its seal. */
  SEALED_WRITER_GOES_ON,
  /** A claim relies on a tail that it has read before the seal. */
  TAIL_READ_BEFORE_SEAL,
  /** A claim takes the end of a log that others have closed for a seal. */
  CLOSED_TAKEN_FOR_SEALED,
  /** A full claim does not mark the stream's row, so that a bid can win meanwhile. */
  CLAIM_WITHOUT_MARK,
  /** A full claim revokes only the owners that it has read before its mark. */
  CLAIM_READS_BEFORE_MARK,
  /** A bid for an epoch that is long over replaces the present owner. */
  LATE_BID_COUNTS,
  /** The row of a cold stream is not read again after its tail. */
  COLD_ROW_READ_ONCE,
  /** A query reads the row beside the last batch, although the owner has no seal. */
  COLD_ROW_READ_BESIDE_BATCH,
  /** A read without a claim shows a last batch that a claim may clear. */
  COLD_READ_WITHOUT_REVOCATIONS,
  /** A caller reads its page when its query begins, and not after the preview. */
  PAGE_READ_BEFORE_TAIL,
  /** A caller uses its early page whenever the answer has the version of the preview. */
  PAGE_USED_UNCONFIRMED,
  /** A bidder trusts the row that a query has read, and does not read it after its bid. */
  BID_TRUSTS_QUERY,
  /** The second copy of a hedged write gets its write time when it arrives. */
  DUPLICATE_WITH_NEW_TIME,
  /** A conditional write that was sent again takes its own effect for another writer's. */
  OWN_EFFECT_TAKEN_FOR_REFUSAL,
  /** A claim that was sent again takes any row with its epoch for its own. */
  EPOCH_TAKEN_FOR_OWN_CLAIM,
  /** A writer goes on in its epoch although an attempt of a change or a check may still arrive. */
  EPOCH_KEPT_AFTER_RESEND,
  /** An incomplete last batch is cleared without a look at the log. */
  DAMAGE_TAKEN_FOR_UNACKNOWLEDGED,
  /** Nobody asks the log about last rows that have lost their headers. */
  HEADERLESS_ROWS_IGNORED,
  /** An incomplete batch is not read again after its entry was found. */
  LATE_BATCH_TAKEN_FOR_DAMAGED,
  /** The stream's row is not read again before a batch counts as damaged. */
  DELETION_TAKEN_FOR_DAMAGE,
  /** A reader takes an incomplete last batch for settled although its entry is open. */
  SUSPECTED_LOSS_TAKEN_FOR_SETTLED,
  /** A reader takes a revoked last batch for acknowledged although its entry is void. */
  READER_TRUSTS_VOID_ENTRY,
  /** A claimer takes an undecided transaction for committed. */
  CLAIM_DOES_NOT_DECIDE,
  /** A claimer takes an undecided transaction for aborted, and stores no decision. */
  CLAIM_GUESSES_ABORT,
  /** A part is said to be prepared without a look at the inbox. */
  PREPARED_WITHOUT_FENCE,
  /** A writer goes on when its part is prepared, and does not wait for the decision. */
  PREPARED_TAKEN_FOR_COMMITTED,
  /** A writer goes on in its epoch after a transaction was aborted. */
  EPOCH_KEPT_AFTER_ABORT,
  /** A decision takes the place of an earlier one. */
  DECISION_REPLACED,
  /** Decisions are forgotten after a week. */
  DECISION_EXPIRES,
  /** A part without a decision is aborted although its writer has logged it. */
  LOGGED_PART_ABORTED,
  /** A part without a decision is aborted although its writer's seal covers it. */
  SEALED_PART_ABORTED,
  /** A reader without the actor takes the last batch for history, whatever transaction it names. */
  READER_WITHOUT_DECISION,
  /** A stream that a transaction only checks keeps no record of it. */
  CHECK_NOT_RECORDED,
  /** The write that stores the winner of a bid leaves out its check. */
  WINNER_STORED_WITHOUT_CHECK,
  /** A claimer does not notice that a transaction has checked the stream meanwhile. */
  CLAIM_MISSES_CHECK,
  /** The caller is told that a transaction is committed before its parts are logged. */
  ANSWER_BEFORE_LOG
}
