// SPDX-License-Identifier: Apache-2.0
/**
 * Jackson 3, which is optional. Use these classes only if it is on the class path.
 *
 * <p><b>Tests.</b> In this module, see {@code io.holdfast.serialization.Jackson3Test}.
 */
@NullMarked
package io.holdfast.internal.serialization.jackson3;

import org.jspecify.annotations.NullMarked;
