// SPDX-License-Identifier: Apache-2.0
/** Futures, timers, retries and queues of asynchronous work. */
@NullMarked
package io.holdfast.internal.async;

import org.jspecify.annotations.NullMarked;
