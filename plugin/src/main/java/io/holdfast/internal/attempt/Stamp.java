// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The part of an {@link Attempt} by which a stream admits it.
 *
 * @param term of the sender's ticket, or {@link Ticket#NO_TERM}
 * @param sender takes a ticket, and tells whether it still waits for this attempt. {@code null} if
 *     it is on another node
 */
public record Stamp(long term, Unanswered earlier, @Nullable Predicate<Ticket> sender) {}
