// SPDX-License-Identifier: Apache-2.0
/** {@code ./benchmark scale}: counts requests and bytes with many nodes and writers. */
@NullMarked
package io.holdfast.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
