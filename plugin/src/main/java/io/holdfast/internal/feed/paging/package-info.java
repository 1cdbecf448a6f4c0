// SPDX-License-Identifier: Apache-2.0
/**
 * Stage 5 of the feed: divides the selected batches into pages that fit the memory for reads.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code it.reading.FeedReadsTest}.
 */
@NullMarked
package io.holdfast.internal.feed.paging;

import org.jspecify.annotations.NullMarked;
