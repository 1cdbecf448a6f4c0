// SPDX-License-Identifier: Apache-2.0
/**
 * The stored forms of JSON and strings, conversions with Pekko's serializers, and the format of
 * messages between nodes.
 *
 * <p><b>Tests.</b> In this package, start with {@code ErasureLogTest}. In {@code
 * dev/integration-tests}, see {@code it.serialization}.
 */
@NullMarked
package io.holdfast.internal.serialization;

import org.jspecify.annotations.NullMarked;
