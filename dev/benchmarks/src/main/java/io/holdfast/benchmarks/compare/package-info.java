// SPDX-License-Identifier: Apache-2.0
/**
 * {@code ./benchmark compare} for single operations, and its presets {@code fencing} and {@code
 * feed}.
 */
@NullMarked
package io.holdfast.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
