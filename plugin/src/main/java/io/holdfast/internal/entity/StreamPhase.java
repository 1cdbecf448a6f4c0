// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import java.util.concurrent.CompletionStage;

/**
 * The states of a stream's actor, {@link StreamEntity}.
 *
 * <p>Only the node that owns a stream may write to it, but any node can read its version. So the
 * actor has two ways to load a stream. For a query, it only reads the state, and leaves the stream
 * with its current owner if it can. For a command, it <em>claims</em> the stream, which makes this
 * node the owner.
 *
 * <ul>
 *   <li>Start: {@link Unloaded}, perhaps after {@link AwaitingPredecessor}.
 *   <li>Queries: {@code Unloaded} → {@link ReadingState} ⇄ {@link Observing}.
 *   <li>Commands: {@code Unloaded} or {@code Observing} → {@link Claiming} → {@link Owning} ⇄
 *       {@link Writing}.
 *   <li>Network partitions: {@code Unloaded} ⇄ {@link CutOff}.
 * </ul>
 *
 * <p>{@code ReadingState} also leads to {@code Owning} if the journal had to recover the stream. A
 * failed request to the journal leads to {@code Unloaded}.
 *
 * <p>Two states have similar names. {@code ReadingState} asks the journal for the stream's version
 * and properties. {@link Reading} reads stored events, without the journal. It interrupts {@code
 * Owning} or {@code Observing}, and returns there unless it times out.
 */
sealed interface StreamPhase {
  /** Whether the actor knows a version, with which it can answer non-linearizable queries. */
  default boolean knowsStream() {
    return false;
  }

  /**
   * Whether another owner has taken the stream from this actor, which has not loaded it since. The
   * actor does not take such a stream back while its node is cut off from the cluster.
   */
  default boolean isTaken() {
    return false;
  }

  /** A request is in flight. */
  sealed interface Busy extends StreamPhase {}

  /** The actor has loaded the stream's version and properties. */
  sealed interface Loaded extends StreamPhase {
    @Override
    default boolean knowsStream() {
      return true;
    }
  }

  /** The stream's previous actor on this node still runs. */
  record AwaitingPredecessor() implements StreamPhase {}

  /** Only the journal knows the stream's version. */
  record Unloaded(boolean isTaken) implements StreamPhase {}

  /** Another node has taken the stream, and this node waits for contact with the cluster. */
  record CutOff() implements StreamPhase {}

  /**
   * The journal reads the stream's version and properties, for queries. Both flags are carried over
   * from the previous state.
   */
  record ReadingState(boolean knowsStream, boolean isTaken) implements Busy {}

  /** Idle without ownership. Each linearizable query needs another read of the state. */
  record Observing() implements Loaded {}

  /** The journal takes the stream over. Both flags are carried over from the previous state. */
  record Claiming(boolean knowsStream, boolean isTaken) implements Busy {}

  /**
   * Idle as the owner.
   *
   * @param hasJustConfirmed whether the last request was an ownership check for the first waiting
   *     command. Without this flag, that command would start the same check again and again
   */
  record Owning(boolean hasJustConfirmed) implements Loaded {}

  /** A write or change is in flight, or a check that this node still owns the stream. */
  record Writing(InFlight request, boolean isOwnershipCheck) implements Busy, Loaded {}

  /**
   * The actor reads stored events: to load their ids, or to find those that have expired.
   *
   * @param events the pending result, which distinguishes this read from earlier ones that timed
   *     out
   * @param before the state to return to
   */
  record Reading(CompletionStage<?> events, StreamPhase before) implements Busy, Loaded {}
}
