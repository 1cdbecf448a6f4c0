// SPDX-License-Identifier: Apache-2.0
/**
 * The message of {@link io.holdfast.internal.notifications}. These classes cannot move: released
 * configurations and the receptionist's key contain their names.
 */
@NullMarked
package io.holdfast.internal.hints;

import org.jspecify.annotations.NullMarked;
