// SPDX-License-Identifier: Apache-2.0
/**
 * Checks a wrapper's answer against the appends that it has sent, so that a refusal means that
 * nothing is stored. {@code Wrappers} is the only entry.
 *
 * <p>The {@code next} of {@code onAppend} is the supported way to send. For other wrappers, this
 * package guesses which append belongs to which call. Their behaviour is released: keep it, and add
 * no further case.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code
 * internal.eventstore.wrappers.WatchedCallTest} and {@code it.wrapping}.
 */
@NullMarked
package io.holdfast.internal.eventstore.wrappers;

import org.jspecify.annotations.NullMarked;
