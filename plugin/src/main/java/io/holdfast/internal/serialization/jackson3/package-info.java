// SPDX-License-Identifier: Apache-2.0
/** Jackson 3, which is optional. Use these classes only if it is on the class path. */
@NullMarked
package io.holdfast.internal.serialization.jackson3;

import org.jspecify.annotations.NullMarked;
