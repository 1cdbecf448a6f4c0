// SPDX-License-Identifier: Apache-2.0
/** Limits the memory of all reads of a node: each page is reserved before it is requested. */
@NullMarked
package io.holdfast.internal.cassandra.memory;

import org.jspecify.annotations.NullMarked;
