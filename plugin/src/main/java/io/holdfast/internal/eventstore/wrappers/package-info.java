// SPDX-License-Identifier: Apache-2.0
/**
 * Checks the answer of a wrapper's {@code onAppend} against the appends that it has sent through
 * {@code next}, so that a refusal means that nothing is stored.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code it.wrapping}.
 */
@NullMarked
package io.holdfast.internal.eventstore.wrappers;

import org.jspecify.annotations.NullMarked;
