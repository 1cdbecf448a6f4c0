// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a process manager on a node. {@code RunningManager} starts it, and {@code Engine} connects
 * the stages, which have a package each. The expiry of a booking takes this path:
 *
 * <ol>
 *   <li>{@code Dispatch} gets the event {@code Placed} from the feed, and passes it to {@code
 *       intake}.
 *   <li>{@code intake} records it in the log of {@code progress}, and checks that no earlier
 *       message is open. {@code process} appends the step, with the message "send Expire in 15
 *       minutes".
 *   <li>{@code Dispatch} gets that message from the feed, and {@code timers} stores its time.
 *   <li>At that time, {@code timers} waits until all earlier events are processed, and wakes the
 *       process.
 *   <li>{@code queue} picks its next message, and {@code sending} sends it, and stores its answer.
 * </ol>
 *
 * <p>The classes {@code Former…} serve the data and the nodes that use a former format.
 */
@NullMarked
package io.holdfast.internal.workflows;

import org.jspecify.annotations.NullMarked;
