// SPDX-License-Identifier: Apache-2.0
/** Stage 3 of the feed: merges the rows of all logs for one reader, and keeps its positions. */
@NullMarked
package io.holdfast.internal.feed.order;

import org.jspecify.annotations.NullMarked;
