// SPDX-License-Identifier: Apache-2.0
/** Limits the memory of a node's reads: a page reserves its bytes, its <em>room</em>, first. */
@NullMarked
package io.holdfast.internal.cassandra.memory;

import org.jspecify.annotations.NullMarked;
