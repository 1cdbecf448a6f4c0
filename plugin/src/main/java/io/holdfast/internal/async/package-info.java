// SPDX-License-Identifier: Apache-2.0
/**
 * Futures, timers, retries and queues of asynchronous work.
 *
 * <p><b>Tests.</b> In this package, start with {@code GroupCommitTest}, {@code StagesTest} and
 * {@code TurnsTest}.
 */
@NullMarked
package io.holdfast.internal.async;

import org.jspecify.annotations.NullMarked;
