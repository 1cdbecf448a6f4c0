// SPDX-License-Identifier: Apache-2.0
/**
 * Persistent actors that fail, restart and move in the middle of their work. Whenever a recovery
 * ends, the state must be the fold of all stored events; {@code Witness} checks that.
 */
@NullMarked
package io.holdfast.it.restart;

import org.jspecify.annotations.NullMarked;
