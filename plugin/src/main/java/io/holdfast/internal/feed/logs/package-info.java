// SPDX-License-Identifier: Apache-2.0
/**
 * Stage 1 of the feed: reads the list of writers and their logs, once for a node's readers.
 *
 * <p><b>Tests.</b> In this package, start with {@code CachedLogTailTest} and {@code
 * ParallelPagesTest}. In {@code dev/integration-tests}, see {@code
 * internal.feed.logs.HintedLogsTest} and {@code internal.feed.logs.EndedLogsTest}.
 */
@NullMarked
package io.holdfast.internal.feed.logs;

import org.jspecify.annotations.NullMarked;
