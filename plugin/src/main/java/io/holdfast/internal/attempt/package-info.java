// SPDX-License-Identifier: Apache-2.0
/**
 * Makes the event store's own retries safe. A call takes effect at most once, and never after it
 * has had a definite answer. After an unknown outcome, it never takes effect later than its node's
 * next linearizable answer about the stream.
 *
 * <p>An <em>attempt</em> is one request of a call: the first one, or a retry. It carries a
 * <em>ticket</em>, which works like a fencing token. The ticket names a <em>term</em>, a random
 * number that the stream's actor chooses, and the actor executes only attempts of its current term.
 * A retry lists the terms of the call's unanswered attempts. The actor ends those terms, so that
 * these attempts can no longer be executed, and then checks whether they have stored their events.
 * The node's other attempts to the stream list these terms, too, until one gets a definite answer.
 *
 * <p>For example, an append waits in a paused node, and its retry gets a conflict from another node
 * that has taken the stream. The paused node wakes, takes the stream back, and so begins a new
 * term. It returns the append to its sender, which drops it.
 *
 * <p>{@link io.holdfast.internal.attempt.Admission} is the stream's side, and {@link
 * io.holdfast.internal.attempt.AttemptSender} the caller's.
 *
 * <p><b>Tests.</b> In this package, start with {@code AttemptSenderTest} and {@code
 * ProgressSearchTest}. Elsewhere in this module, see {@code internal.entity.AttemptSearchTest}. In
 * {@code dev/integration-tests}, see {@code it.fence.UnknownThenReadTest}.
 */
@NullMarked
package io.holdfast.internal.attempt;

import org.jspecify.annotations.NullMarked;
