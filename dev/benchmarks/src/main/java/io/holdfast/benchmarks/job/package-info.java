// SPDX-License-Identifier: Apache-2.0
/** {@code ./benchmark job}: writes a log of events, and reads all of it. */
@NullMarked
package io.holdfast.benchmarks.job;

import org.jspecify.annotations.NullMarked;
