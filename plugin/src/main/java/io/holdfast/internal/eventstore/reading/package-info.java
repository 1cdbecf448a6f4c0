// SPDX-License-Identifier: Apache-2.0
/**
 * The caller's side of reads: pages of a stream, the feed, and endless sources.
 *
 * <p><b>Tests.</b> Start with {@code EarlyPageTest}. In {@code dev/integration-tests}, see {@code
 * it.reading}.
 */
@NullMarked
package io.holdfast.internal.eventstore.reading;

import org.jspecify.annotations.NullMarked;
