// SPDX-License-Identifier: Apache-2.0
/**
 * Bounds on the memory that caches and pages take.
 *
 * <p><b>Tests.</b> In this package, start with {@code HeapShareTest}.
 */
@NullMarked
package io.holdfast.internal.memory;

import org.jspecify.annotations.NullMarked;
