// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.states;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.states.DurableStateRow;

/**
 * The latest revision of a durable state that has changed.
 *
 * @param offset the offset after the change
 */
public record StateChange(DurableStateRow state, FeedOffset offset) {}
