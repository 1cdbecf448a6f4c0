// SPDX-License-Identifier: Apache-2.0
/**
 * The changes of durable states, found through the writer logs.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code
 * it.journal.DurableStateChangesTest}.
 */
@NullMarked
package io.holdfast.internal.feed.states;

import org.jspecify.annotations.NullMarked;
