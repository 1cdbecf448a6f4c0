// SPDX-License-Identifier: Apache-2.0
/**
 * Stage 3 of the feed: merges the rows of all logs for one reader, and keeps its positions.
 *
 * <p><b>Tests.</b> In this module, see {@code internal.feed.FeedSimulationTest}. In {@code
 * dev/integration-tests}, see {@code it.query.ManyWritersTest}.
 */
@NullMarked
package io.holdfast.internal.feed.order;

import org.jspecify.annotations.NullMarked;
