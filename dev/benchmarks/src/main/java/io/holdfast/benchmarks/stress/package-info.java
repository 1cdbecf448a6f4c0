// SPDX-License-Identifier: Apache-2.0
/** {@code ./benchmark stress}: a frozen replica, and too much load. */
@NullMarked
package io.holdfast.benchmarks.stress;

import org.jspecify.annotations.NullMarked;
