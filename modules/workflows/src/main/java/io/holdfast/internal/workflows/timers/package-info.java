// SPDX-License-Identifier: Apache-2.0
/**
 * Wakes processes at their times. {@code TimingWheel} stores the times, {@code DeadlineRunner}
 * fires them, and {@code Watermark} keeps them behind earlier events.
 */
@NullMarked
package io.holdfast.internal.workflows.timers;

import org.jspecify.annotations.NullMarked;
