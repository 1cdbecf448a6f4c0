// SPDX-License-Identifier: Apache-2.0
/** The parts that all benchmarks share: worker processes, rounds, and measured figures. */
@NullMarked
package io.holdfast.benchmarks.harness;

import org.jspecify.annotations.NullMarked;
