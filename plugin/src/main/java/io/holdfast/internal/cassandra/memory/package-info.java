// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the memory of a node's reads: a page reserves its bytes first.
 *
 * <p><b>Tests.</b> In this package, start with {@code ReadAheadTest} and {@code ReadBudgetTest}. In
 * {@code dev/integration-tests}, see {@code it.reading.ManyReadersTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.memory;

import org.jspecify.annotations.NullMarked;
