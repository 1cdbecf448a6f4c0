// SPDX-License-Identifier: Apache-2.0
/**
 * The keys of subjects, and the encryption of their payloads.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code it.erasure}.
 */
@NullMarked
package io.holdfast.internal.eventstore.encryption;

import org.jspecify.annotations.NullMarked;
