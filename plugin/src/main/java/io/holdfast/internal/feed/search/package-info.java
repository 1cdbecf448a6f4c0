// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the events between two times, page by page. {@link RowSearch} is the entry. It does not use
 * the feed's readers: these keep the order of streams, and may wait or revoke a writer for that.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code it.reading.SearchTest}.
 */
@NullMarked
package io.holdfast.internal.feed.search;

import org.jspecify.annotations.NullMarked;
