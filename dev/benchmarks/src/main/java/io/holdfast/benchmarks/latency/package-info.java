// SPDX-License-Identifier: Apache-2.0
/** {@code ./benchmark latency}: durable requests to warm, cold and busy streams. */
@NullMarked
package io.holdfast.benchmarks.latency;

import org.jspecify.annotations.NullMarked;
