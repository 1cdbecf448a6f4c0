// SPDX-License-Identifier: Apache-2.0
/** {@code ./benchmark week}: calls during pauses, restarts and deployments. */
@NullMarked
package io.holdfast.benchmarks.week;

import org.jspecify.annotations.NullMarked;
