// SPDX-License-Identifier: Apache-2.0
/**
 * Stage 6 of the feed: reads a page's events from their copies, or else from their streams.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code it.query.EventCopiesTest}.
 */
@NullMarked
package io.holdfast.internal.feed.fetch;

import org.jspecify.annotations.NullMarked;
