// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import java.util.concurrent.CompletionStage;

/**
 * The states of a {@link StreamEntity}.
 *
 * <pre>
 * Following → Unloaded → Looking ⇄ Watching       queries, without ownership
 *              ⇅     ↘     ↓     ↙
 *           CutOff   Claiming → Owning ⇄ Writing
 * </pre>
 *
 * <p>{@link Reading} returns to the state in which it began. A failed request leads to {@link
 * Unloaded}.
 *
 * <p>A <em>look</em> reads the stream's version, and leaves the stream with its owner if it can. A
 * <em>claim</em> makes this node the owner, which a write needs. A <em>look ahead</em> is no look:
 * it is an empty write, with which an owner confirms its ownership before it decides a command.
 */
sealed interface StreamPhase {
  /** Whether the actor has a state with which it answers queries of the consistency OWNER. */
  default boolean knowsStream() {
    return false;
  }

  /** Whether another owner has taken the stream from this actor, which has not loaded it since. */
  default boolean isTaken() {
    return false;
  }

  /** A request is in flight. */
  sealed interface Busy extends StreamPhase {}

  sealed interface Loaded extends StreamPhase {
    @Override
    default boolean knowsStream() {
      return true;
    }
  }

  /** The stream's previous actor on this node still runs. */
  record Following() implements StreamPhase {}

  /** Only the journal knows the stream's version. */
  record Unloaded(boolean isTaken) implements StreamPhase {}

  /** The stream was taken, and the actor waits for its node's contact with the cluster. */
  record CutOff() implements StreamPhase {}

  /** The journal reads the stream's state for queries. */
  record Looking(boolean knowsStream, boolean isTaken) implements Busy {}

  /** Idle without ownership: each linearizable answer needs another look. */
  record Watching() implements Loaded {}

  /** The journal takes the stream over. */
  record Claiming(boolean knowsStream, boolean isTaken) implements Busy {}

  /** Idle as the owner. It {@code hasLookedAhead} if its last request was a look ahead. */
  record Owning(boolean hasLookedAhead) implements Loaded {}

  /** A write or change is in flight, or a check that this node still owns the stream. */
  record Writing(InFlight request, boolean looksAhead) implements Busy, Loaded {}

  /**
   * The actor reads the ids of recent events, or looks for expired events.
   *
   * @param events the read's result; tells this read from those that the actor has given up
   */
  record Reading(CompletionStage<?> events, StreamPhase before) implements Busy, Loaded {}
}
