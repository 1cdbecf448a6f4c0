// SPDX-License-Identifier: Apache-2.0
/** The web console, through its HTTP API. */
@NullMarked
package io.holdfast.it.console;

import org.jspecify.annotations.NullMarked;
