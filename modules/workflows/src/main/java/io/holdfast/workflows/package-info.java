// SPDX-License-Identifier: Apache-2.0
/**
 * Deadlines, process managers and unique keys. All their data is in streams of the event store,
 * whose serializer must know {@link io.holdfast.workflows.WorkflowEvent}.
 *
 * <p>A {@link io.holdfast.workflows.ProcessManager} uses pure functions to define the reactions to
 * events, deadlines and the answers to commands. {@link io.holdfast.workflows.Workflows} runs it.
 * {@link io.holdfast.workflows.UniqueKeys} gives each key, such as an email address, to one owner.
 *
 * <p>A manager has many processes, such as one per booking, and each process has a stream. An input
 * is an event, a deadline or an answer to which a process reacts. The result is a step: the
 * process's own events, and its messages, which are commands and deadlines.
 */
@NullMarked
package io.holdfast.workflows;

import org.jspecify.annotations.NullMarked;
