// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.internal.subscription.control.World.Rule;
import org.jspecify.annotations.Nullable;

/**
 * Faults that the simulation must notice. Each one disables a defence of the production classes
 * from outside, by falsifying the answer on which that defence relies.
 */
enum PlantedBug {
  NONE(null),
  /** A node does not see that another build is stored, so it confirms whatever it has read. */
  CONFIRMS_BLINDLY(Rule.SKIPS_NO_EVENT),
  /** The offset moves past a parked event whose row is not stored. */
  PARKS_NO_ROW(Rule.SKIPS_NO_EVENT),
  /** A batch handler names the event after the one at which it has failed. */
  NAMES_LATER_EVENT(Rule.SKIPS_NO_EVENT),
  /** An instance does not read the ledger's parked events, so it misses a lost replay. */
  IGNORES_LEDGER(Rule.AWAITS_CAUGHT_UP),
  /** All instances of a handover continue at the latest of the final offsets. */
  MERGES_TO_LATEST(Rule.SKIPS_NO_EVENT),
  /** An instance does not look up the queue of a stream. */
  IGNORES_QUEUE(Rule.KEEPS_ORDER),
  /** A transaction does not compare the offset that it replaces. */
  OVERWRITES_OFFSET(Rule.COMMITS_ONCE),
  /** Instance 0 takes any report for a final one. */
  HANDS_OVER_EARLY(Rule.COMMITS_ONCE),
  /** An instance takes a report for stored as soon as it is sent. */
  TRUSTS_REPORT_IN_FLIGHT(Rule.BOUNDS_REDELIVERY),
  /** An instance uses the node's bound on redelivery, although its subscription has its own. */
  IGNORES_OWN_BOUND(Rule.BOUNDS_REDELIVERY),
  /** An instance answers from its memory, although the database may be restored. */
  TRUSTS_MEMORY(Rule.AWAITS_HANDLED),
  /** A read of the events ahead misses the last one. */
  SCANS_SHORT(Rule.AWAITS_CAUGHT_UP),
  /** An instance that retries reports that it runs. */
  HIDES_FAILURES(Rule.CATCHES_UP_OR_SAYS_WHY),
  /** An instance does not learn that its feed has failed. */
  MISSES_END_OF_FEED(Rule.CATCHES_UP_OR_SAYS_WHY),
  /** An instance does not learn that its feed is held up. */
  MISSES_STALL(Rule.CATCHES_UP_OR_SAYS_WHY),
  /** A node knows only the removals that it has seen as a member. */
  MISSES_EARLIER_REMOVALS(Rule.WAITS_FOR_LOST_NODES),
  /** A node takes over quickly although the handler does not allow it. */
  TAKES_OVER_ANY_HANDLER(Rule.WAITS_FOR_LOST_NODES),
  /** A node takes over from all that it cannot reach, even if it is in the minority. */
  TAKES_OVER_WITHOUT_VERDICT(Rule.WAITS_FOR_LOST_NODES),
  /** A node waits for the answer of a member that has failed over. */
  ASKS_FAILED_OVER_NODES(Rule.TAKES_OVER_QUICKLY),
  /** A node places all instances anew at a failover. */
  FORGETS_FAILED_OVER_PEERS(Rule.MOVES_ONLY_LOST_INSTANCES),
  /** A member stays failed over when it answers again. */
  KEEPS_VERDICT(Rule.RETURNS_INSTANCES),
  /** Reading the offsets applies a lost replay. */
  REPAIRS_WHILE_READING(Rule.QUESTIONS_CHANGE_NOTHING),
  /** A node takes each transactional handler for one that allows overlapping calls. */
  OVERLAPS_CALLS(Rule.CALLS_IN_TURN),
  /** An event that has attempts left cannot be set aside. */
  SETS_NOTHING_ASIDE(Rule.LETS_OTHER_STREAMS_PASS),
  /** An event that is set aside counts as failed for good. */
  PARKS_AT_ONCE(Rule.GIVES_ALL_ATTEMPTS),
  /** The database stores an offset without its receipt for a parked event. */
  DROPS_RECEIPTS(Rule.REPLAYS_ONCE),
  /** The transaction that passes a parked event does not record that it is owed. */
  RECORDS_NOTHING_OWED(Rule.RECORDS_WHAT_IS_OWED),
  /** An offset names a page of owed events that is not stored. */
  STORES_NO_PAGE(Rule.RECORDS_WHAT_IS_OWED),
  /** A renaming does not copy the parked events. */
  RENAMES_WITHOUT_ROWS(Rule.KEEPS_ORDER),
  /** A node does not see that its subscription is deleted or renamed. */
  IGNORES_RETIREMENT(Rule.RETIRES_ITS_NAME),
  /** A deletion does not notice that another caller has finished it. */
  CONFIRMS_RETIREMENT_BLINDLY(Rule.SPARES_THE_NEXT_SUBSCRIPTION),
  /** A node keeps the key of a subject whose erasure it has passed. */
  KEEPS_CACHED_KEYS(Rule.LEAVES_NO_ERASED_DATA),
  /** Replays and late calls do not see that a key is destroyed. */
  CHECKS_NO_KEY(Rule.LEAVES_NO_ERASED_DATA),
  /** An instance does not see whose events it has read ahead. */
  KEEPS_DECRYPTED_EVENTS(Rule.LEAVES_NO_ERASED_DATA),
  /** The instances of a handover continue at the latest of the cursors, and not at the earliest. */
  HANDS_OVER_LATEST_CURSOR(Rule.LEAVES_NO_ERASED_DATA),
  /** A node keeps its keys when an instance begins at a cursor that it has not reached itself. */
  KEEPS_KEYS_AT_START(Rule.LEAVES_NO_ERASED_DATA),
  /** Two erasures get the same number. */
  OVERWRITES_ERASURES(Rule.LEAVES_NO_ERASED_DATA),

  /** A node takes its own offer for accepted, so it carries out any request that it finds. */
  NEEDS_NO_ACCEPTANCE(Rule.RUNS_ONLY_ACCEPTED_REQUESTS);

  final @Nullable Rule breaks;

  PlantedBug(@Nullable Rule breaks) {
    this.breaks = breaks;
  }
}
