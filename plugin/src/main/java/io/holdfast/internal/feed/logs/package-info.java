// SPDX-License-Identifier: Apache-2.0
/** Stage 1 of the feed: reads the list of writers and their logs, once for a node's readers. */
@NullMarked
package io.holdfast.internal.feed.logs;

import org.jspecify.annotations.NullMarked;
