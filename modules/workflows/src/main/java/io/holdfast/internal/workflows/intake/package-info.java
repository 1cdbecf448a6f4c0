// SPDX-License-Identifier: Apache-2.0
/**
 * Takes events. {@code Inputs} gives each to its process once, and {@code Arrivals} decides whether
 * it must wait.
 */
@NullMarked
package io.holdfast.internal.workflows.intake;

import org.jspecify.annotations.NullMarked;
