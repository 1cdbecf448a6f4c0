// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The header of a write to a stream's actor, with which the actor tells a current attempt from a
 * delayed one that a retry has replaced. The actor executes the write only if {@code term} is its
 * current term, and ends the terms of the call's earlier attempts first.
 *
 * @param term the term of the sender's ticket, or {@link Ticket#NO_TERM} if it has none yet
 * @param earlier the earlier attempts that got no reply
 * @param sender a shortcut for a sender on the actor's own node: it accepts a ticket directly, and
 *     returns whether it still waits for this attempt. {@code null} for a remote sender
 */
public record Stamp(long term, UnansweredAttempts earlier, @Nullable Predicate<Ticket> sender) {}
