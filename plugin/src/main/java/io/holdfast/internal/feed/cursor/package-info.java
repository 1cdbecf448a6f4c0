// SPDX-License-Identifier: Apache-2.0
/**
 * Drives stages 1–4 of the feed for one reader, and says why that reader does not advance.
 *
 * <p><b>Tests.</b> In this module, see {@code internal.feed.FeedSimulationTest} and {@code
 * internal.feed.UndecidedRowsTest}. In {@code dev/integration-tests}, see {@code
 * it.query.OpenRowsTest}.
 */
@NullMarked
package io.holdfast.internal.feed.cursor;

import org.jspecify.annotations.NullMarked;
