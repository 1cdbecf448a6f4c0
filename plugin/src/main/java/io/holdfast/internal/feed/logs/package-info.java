// SPDX-License-Identifier: Apache-2.0
/**
 * Stage 1 of the feed: reads the list of writers and the rows of their logs, once for all readers
 * of a node.
 */
@NullMarked
package io.holdfast.internal.feed.logs;

import org.jspecify.annotations.NullMarked;
