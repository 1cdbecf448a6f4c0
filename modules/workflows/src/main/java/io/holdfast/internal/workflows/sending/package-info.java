// SPDX-License-Identifier: Apache-2.0
/**
 * Delivers a message, and stores its answer. {@code Outbox} handles limits and failures, and {@code
 * CommandDelivery} makes a command take effect once.
 */
@NullMarked
package io.holdfast.internal.workflows.sending;

import org.jspecify.annotations.NullMarked;
