// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of the durable state store.
 *
 * <p><b>Tests.</b> In this package, start with {@code OrderedOperationsTest}. In {@code
 * dev/integration-tests}, see {@code it.journal.DurableStateTest}.
 */
@NullMarked
package io.holdfast.internal.journal.states;

import org.jspecify.annotations.NullMarked;
