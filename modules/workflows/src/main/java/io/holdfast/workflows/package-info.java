// SPDX-License-Identifier: Apache-2.0
/**
 * Deadlines, process managers and unique keys. All their data is in streams of the event store,
 * whose serializer must know {@link io.holdfast.workflows.WorkflowEvent}.
 *
 * <p>A {@link io.holdfast.workflows.ProcessManager} says with pure functions what follows from
 * events, deadlines and refused commands. {@link io.holdfast.workflows.Workflows} runs it. {@link
 * io.holdfast.workflows.UniqueKeys} gives each key, such as an email address, to one owner.
 *
 * <p>Inside, {@code ProcessStreams} stores the steps of processes, and {@code Dispatch} carries out
 * their messages. {@code TimingWheel} stores the deadlines, and {@code DeadlineRunner} fires them.
 */
@NullMarked
package io.holdfast.workflows;

import org.jspecify.annotations.NullMarked;
