// SPDX-License-Identifier: Apache-2.0
/** Deadlines, process managers and unique keys, as their users have them. */
@NullMarked
package io.holdfast.it.workflows;

import org.jspecify.annotations.NullMarked;
