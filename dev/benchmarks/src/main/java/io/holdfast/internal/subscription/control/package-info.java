// SPDX-License-Identifier: Apache-2.0
/** Gives the benchmarks access to the placement of instances, which is package-private. */
@NullMarked
package io.holdfast.internal.subscription.control;

import org.jspecify.annotations.NullMarked;
