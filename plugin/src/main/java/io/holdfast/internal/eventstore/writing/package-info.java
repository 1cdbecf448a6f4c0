// SPDX-License-Identifier: Apache-2.0
/**
 * The caller's side of appends and changes, which are retried until their outcome is known.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code it.contract}.
 */
@NullMarked
package io.holdfast.internal.eventstore.writing;

import org.jspecify.annotations.NullMarked;
