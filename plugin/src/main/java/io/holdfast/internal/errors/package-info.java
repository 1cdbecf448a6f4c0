// SPDX-License-Identifier: Apache-2.0
/**
 * The failures of storage, the invariants, and helpers for messages and warnings.
 *
 * <p><b>Tests.</b> In this package, start with {@code InvariantTest}.
 */
@NullMarked
package io.holdfast.internal.errors;

import org.jspecify.annotations.NullMarked;
