// SPDX-License-Identifier: Apache-2.0
/**
 * Metrics of Holdfast for Micrometer. {@link io.holdfast.metrics.HoldfastMetrics} registers them.
 *
 * <p>An application that does not bind a registry does not need Micrometer on its class path.
 */
@NullMarked
package io.holdfast.metrics;

import org.jspecify.annotations.NullMarked;
