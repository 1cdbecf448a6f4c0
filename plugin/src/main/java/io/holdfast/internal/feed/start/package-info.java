// SPDX-License-Identifier: Apache-2.0
/**
 * Brings a reader to its first positions in the logs: from the present, from a time, from a merged
 * offset, or through all stored streams.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code
 * internal.feed.start.StartingPointTest} and {@code it.query.StreamsFirstTest}.
 */
@NullMarked
package io.holdfast.internal.feed.start;

import org.jspecify.annotations.NullMarked;
