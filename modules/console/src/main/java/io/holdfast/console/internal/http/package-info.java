// SPDX-License-Identifier: Apache-2.0
/** The HTTP server and its routes. Each group of routes has a class. No public API. */
@NullMarked
package io.holdfast.console.internal.http;

import org.jspecify.annotations.NullMarked;
