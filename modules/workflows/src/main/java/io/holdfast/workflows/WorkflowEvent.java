// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

/**
 * The events that this module stores. Register this type with the store's serializer, under the
 * simple names of the records, as {@code EventStore.of(system, WorkflowEvent.class, …)} does.
 * Applications need not read them. Times are in milliseconds since 1970.
 */
public sealed interface WorkflowEvent {
  /**
   * The event before this one, in the stream of a process, is a command to send now.
   *
   * @param id with which the command takes effect once
   * @param target empty if this is no command, but stands for an event that waits for earlier
   *     messages of the process
   */
  record ProcessCommandQueued(String id, String target) implements WorkflowEvent {}

  /**
   * The event before this one is a message to deliver at a given time.
   *
   * @param target gets it as a command; empty if the process itself gets it
   */
  record ProcessDeadlineSet(String id, String target, long dueMillis) implements WorkflowEvent {}

  /**
   * A command or a deadline was accepted, or else refused, erased or discarded. It is never
   * delivered again. The id {@code end-when-answered} names no message, and stands for {@link
   * Step#endWhenAnswered}.
   */
  record ProcessCommandAnswered(String id, boolean accepted) implements WorkflowEvent {}

  /**
   * An input had no effect. The event has the input's id, so that it is not processed again. The
   * module's bookkeeping events, whose content is their metadata, have this payload, too.
   */
  record ProcessInputIgnored() implements WorkflowEvent {}

  /** The process takes no more inputs. */
  record ProcessEnded() implements WorkflowEvent {}

  /**
   * A deadline is pending. It contains no application data, so it can be copied and counted without
   * the application's classes or keys.
   *
   * @param version the position of its {@link ProcessDeadlineSet} in the stream of the process
   * @param attemptMillis when it is tried next: its due time, or a later one after a failure
   */
  record DeadlineQueued(
      String processId, long version, long dueMillis, long attemptMillis, int failures)
      implements WorkflowEvent {}

  /** The key of this stream has an owner. */
  record UniqueKeyClaimed(String owner) implements WorkflowEvent {}

  /** The key of this stream is free again. */
  record UniqueKeyReleased() implements WorkflowEvent {}
}
