// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.paging;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.events.EventRow;

/**
 * An event of the feed, as it is stored.
 *
 * @param offset the offset after the event
 */
public record FeedRow(EventRow row, FeedOffset offset) {}
