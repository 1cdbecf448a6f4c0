// SPDX-License-Identifier: Apache-2.0
/**
 * The driver's session and its settings. {@code Requests} sends all statements, {@code RetryRule}
 * says which are retried, {@code Failures} translates the driver's exceptions, and {@code
 * ReadBudget} limits the memory of reads.
 */
@NullMarked
package io.holdfast.internal.cassandra.session;

import org.jspecify.annotations.NullMarked;
