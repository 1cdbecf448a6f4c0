// SPDX-License-Identifier: Apache-2.0
/**
 * The rule that makes the store's own retries safe: a call takes effect at most once, and never
 * after it has had a definite answer. After an unknown outcome, it never takes effect later than
 * its node's next linearizable answer about the stream.
 *
 * <p>A stream decides an attempt only with a ticket of its present term. A retry names the tickets
 * of the call's unanswered attempts. The stream ends these terms, so that those attempts can no
 * longer be decided, and then looks for their events. All other attempts of the node name these
 * terms, too, until one of them has a definite answer. For example, an append waits in a paused
 * node, and its retry gets a conflict from a stand-in. The node wakes, claims the stream back, and
 * so begins a new term. It returns the append to its sender, which drops it.
 *
 * <p>{@link io.holdfast.internal.attempt.Admission} is the stream's side, and {@link
 * io.holdfast.internal.attempt.AttemptSender} the caller's. {@code AttemptSearchTest} searches the
 * rule.
 */
@NullMarked
package io.holdfast.internal.attempt;

import org.jspecify.annotations.NullMarked;
