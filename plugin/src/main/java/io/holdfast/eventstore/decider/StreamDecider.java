// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import java.util.List;

/**
 * The decision logic for one kind of stream, as pure functions: which events result from a command,
 * and how an event changes the state. The pattern and its name are Jérémie Chassaing's, <a
 * href="https://thinkbeforecoding.com/post/2021/12/17/functional-event-sourcing-decider">Functional
 * Event Sourcing Decider</a> (2021). Implement it for an aggregate, whose commands depend on all
 * events of its stream. For commands that depend on only some, see {@link ModelDecider}.
 *
 * <p>All three functions are pure: they change nothing but a mutable state that they are given, and
 * always return the same result for the same arguments. This matters because a {@link
 * CommandService} decides a command again, on a newer state, if another writer got there first. If
 * a decision needs more than the state, such as the current time, put it into the command. The
 * functions must not block. One decider serves any number of streams and threads at the same time.
 *
 * @param <C> the type of the commands
 * @param <S> the type of the state, which holds only the data that decisions need. It should be
 *     immutable, because a service keeps states and uses them for later commands. Declare that, or
 *     how it is copied, in {@link #statePolicy}
 * @param <E> the type of the events
 */
public interface StreamDecider<C, S, E> {
  /** The state of a stream without events. */
  S initialState();

  /**
   * The state before the first remaining event of a stream whose earlier events are gone.
   *
   * <p>By default, a {@linkplain io.holdfast.eventstore.EventStore#deleteStream deleted} stream
   * begins with the initial state. One that has lost events to a {@linkplain
   * io.holdfast.eventstore.EventStore#truncateStream truncation}, {@code maxCount} or {@code
   * maxAge} has no state: commands and loads fail with a {@link
   * io.holdfast.eventstore.RejectedException}. If the remaining events restate all that decisions
   * need, return {@link #initialState} here.
   *
   * @param firstVersion the lowest version that remains, from 2
   */
  default S stateAfterDeletion(long firstVersion) {
    throw NotAcceptedException.truncated("override stateAfterDeletion of the decider");
  }

  /**
   * The events that result from a command, in order; empty if nothing happens.
   *
   * @throws CommandRefusedException to refuse the command. Any other exception refuses it, too, but
   *     cannot be distinguished from a bug. The caller receives the exception unchanged
   */
  List<E> decide(C command, S state);

  /**
   * The state after an event. This function must accept every event that the stream may contain,
   * because an event that is stored can no longer be refused. Like other nodes, it gets a new event
   * as a copy that is read from its serialized form.
   */
  S evolve(S state, E event);

  /**
   * The state after an event that was erased and has no {@linkplain
   * io.holdfast.eventstore.EventStoreBuilder#redaction redacted form}. By default there is none:
   * commands and loads fail with an {@link io.holdfast.eventstore.UnreadableEventException}. To
   * leave the event out, return the given state.
   *
   * @param type the event's stored type, because no upcaster can run
   * @throws CommandRefusedException if no decision is possible without the event. All new commands
   *     to the stream, and all loads, then get this refusal
   */
  default S evolveErased(S state, String type) {
    throw NotAcceptedException.erased("override evolveErased of the decider");
  }

  /**
   * Whether a state may hold personal data from {@linkplain
   * io.holdfast.eventstore.EventStoreBuilder#encryption encrypted} events. Must always return the
   * same value.
   *
   * <p>Return false only if no erasure changes the state: {@link #evolve} must give the same result
   * for an event and its redacted form, and so must {@link #evolveErased} if there is no such form.
   * The state then outlasts erasures, and gets snapshots however many subjects its events have.
   * These snapshots are <b>not encrypted, and never erased</b>.
   */
  default boolean stateHasPersonalData() {
    return true;
  }

  /**
   * Returns {@link StatePolicy#immutable} if no code ever changes a state or its parts, and {@link
   * StatePolicy#copiedBy} otherwise. Must always return the same value.
   */
  StatePolicy<S> statePolicy();
}
