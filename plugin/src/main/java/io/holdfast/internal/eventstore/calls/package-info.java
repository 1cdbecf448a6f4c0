// SPDX-License-Identifier: Apache-2.0
/**
 * The time limit and the exceptions that all calls of the event store share.
 *
 * <p><b>Tests.</b> {@code TimeLimitTest}.
 */
@NullMarked
package io.holdfast.internal.eventstore.calls;

import org.jspecify.annotations.NullMarked;
