// SPDX-License-Identifier: Apache-2.0
/**
 * Outlasts a Cassandra node that is slow or fails. {@code RetryRule} says which requests are
 * retried, {@code RequestRetries} retries and hedges them, and {@code Failures} translates the
 * driver's exceptions.
 *
 * <p><b>Tests.</b> In this package, start with {@code RequestRetriesSearchTest} and {@code
 * FailuresTest}. In {@code dev/integration-tests}, see {@code it.failure.RetriesTest} and {@code
 * it.failure.ThreeReplicasTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.retries;

import org.jspecify.annotations.NullMarked;
