// SPDX-License-Identifier: Apache-2.0
/**
 * The tables of durable states and of the keys of subjects.
 *
 * <p><b>Tests.</b> In this package, start with {@code DurableStateWriteTest}. In {@code
 * dev/integration-tests}, see {@code it.journal.DurableStateTest} and {@code
 * it.erasure.ErasureTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.states;

import org.jspecify.annotations.NullMarked;
