// SPDX-License-Identifier: Apache-2.0
/** Stage 5 of the feed: divides the selected batches into pages that fit the memory for reads. */
@NullMarked
package io.holdfast.internal.feed.paging;

import org.jspecify.annotations.NullMarked;
