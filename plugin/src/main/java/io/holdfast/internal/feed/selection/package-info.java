// SPDX-License-Identifier: Apache-2.0
/**
 * Stage 4 of the feed: selects the batches that one reader may want, and gives them offsets.
 *
 * <p><b>Tests.</b> In this module, see {@code internal.feed.FeedSimulationTest} and {@code
 * internal.feed.OffsetPruningTest}. In {@code dev/integration-tests}, see {@code
 * it.query.ExactResumptionTest}.
 */
@NullMarked
package io.holdfast.internal.feed.selection;

import org.jspecify.annotations.NullMarked;
