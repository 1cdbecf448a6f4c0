// SPDX-License-Identifier: Apache-2.0
/** Stage 4 of the feed: selects the batches that one reader may want, and gives them offsets. */
@NullMarked
package io.holdfast.internal.feed.selection;

import org.jspecify.annotations.NullMarked;
