// SPDX-License-Identifier: Apache-2.0
/** Bounds on the memory that caches and pages take. */
@NullMarked
package io.holdfast.internal.memory;

import org.jspecify.annotations.NullMarked;
