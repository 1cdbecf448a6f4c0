// SPDX-License-Identifier: Apache-2.0
/**
 * Outlasts a Cassandra node that is slow or fails. {@code RetryRule} says which requests are
 * retried, {@code RequestRetries} retries and hedges them, and {@code Failures} translates the driver's
 * exceptions.
 */
@NullMarked
package io.holdfast.internal.cassandra.retries;

import org.jspecify.annotations.NullMarked;
