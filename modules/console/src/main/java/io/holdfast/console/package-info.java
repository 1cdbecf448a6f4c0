// SPDX-License-Identifier: Apache-2.0
/** A web page for support and operations; see {@link io.holdfast.console.HoldfastConsole}. */
@NullMarked
package io.holdfast.console;

import org.jspecify.annotations.NullMarked;
