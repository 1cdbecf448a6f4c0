// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of {@link io.holdfast.eventstore.EventStore} over sharded streams.
 *
 * <p><b>Tests.</b> In this package, start with {@code EventCodecTest}, {@code EarlyPageTest} and
 * {@code MissingAnswersTest}. In {@code dev/integration-tests}, see {@code it.contract}, {@code
 * it.eventstore} and {@code it.reading}.
 */
@NullMarked
package io.holdfast.internal.eventstore;

import org.jspecify.annotations.NullMarked;
