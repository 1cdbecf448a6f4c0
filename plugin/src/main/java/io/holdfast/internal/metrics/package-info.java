// SPDX-License-Identifier: Apache-2.0
/**
 * Passes measurements to the meter registries that are bound.
 *
 * <p><b>Tests.</b> In this package, start with {@code RecentProblemsTest}. In {@code
 * dev/integration-tests}, see {@code it.monitoring}.
 */
@NullMarked
package io.holdfast.internal.metrics;

import org.jspecify.annotations.NullMarked;
