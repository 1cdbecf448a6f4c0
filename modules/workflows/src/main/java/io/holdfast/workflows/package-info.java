// SPDX-License-Identifier: Apache-2.0
/**
 * Deadlines, process managers and unique keys. All their data is in streams of the event store,
 * whose serializer must know {@link io.holdfast.workflows.WorkflowEvent}.
 *
 * <p>A {@link io.holdfast.workflows.ProcessManager} uses pure functions to define the reactions to
 * events, deadlines and the answers to commands. {@link io.holdfast.workflows.Workflows} runs it.
 * {@link io.holdfast.workflows.UniqueKeys} gives each key, such as an email address, to one owner.
 *
 * <p>A <em>manager</em> has many <em>processes</em>, such as one per booking, and each process has
 * a stream. An <em>input</em> is an event, a deadline or an answer to which a process reacts. The
 * result is a <em>step</em>: the process's own events, and its <em>messages</em>, which are
 * commands and deadlines. Internally, the expiry of a booking takes this path:
 *
 * <ol>
 *   <li>{@code Dispatch} gets the event {@code Placed} from the feed, and passes it on as an input.
 *   <li>{@code Inputs} records that in the {@code ProgressLog}, and {@code Arrivals} checks that no
 *       earlier message is open. {@code ProcessStreams} appends the step, with the message "send
 *       Expire in 15 minutes".
 *   <li>{@code Dispatch} gets that message from the feed, and records its time in the {@code
 *       TimingWheel}.
 *   <li>At that time, the {@code Watermark} waits until all earlier events are processed.
 *   <li>{@code DeadlineRunner} wakes the process. {@code ProcessQueues} picks its next message, and
 *       the {@code Outbox} sends it, and stores its answer.
 * </ol>
 *
 * <p>{@code Positions} decides where a reset resumes. The classes {@code Former…} serve the data
 * and the nodes that use a former format.
 */
@NullMarked
package io.holdfast.workflows;

import org.jspecify.annotations.NullMarked;
