// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of {@link io.holdfast.eventstore.EventStore} over sharded streams.
 *
 * <p><b>Tests.</b> In this package, start with {@code MissingAnswersTest}. In {@code
 * dev/integration-tests}, see {@code it.contract} and {@code it.eventstore}.
 */
@NullMarked
package io.holdfast.internal.eventstore;

import org.jspecify.annotations.NullMarked;
