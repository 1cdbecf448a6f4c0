// SPDX-License-Identifier: Apache-2.0
/** The guides to tenants, old data and changing streams, with their programs and commands. */
@NullMarked
package io.holdfast.it.storeddata;

import org.jspecify.annotations.NullMarked;
