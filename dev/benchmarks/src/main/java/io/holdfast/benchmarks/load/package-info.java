// SPDX-License-Identifier: Apache-2.0
/** The load generators, and the events and requests that they send. */
@NullMarked
package io.holdfast.benchmarks.load;

import org.jspecify.annotations.NullMarked;
