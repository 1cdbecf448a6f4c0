// SPDX-License-Identifier: Apache-2.0
/** Helpers for JSON and files. No public API. */
@NullMarked
package io.holdfast.console.internal.common;

import org.jspecify.annotations.NullMarked;
