// SPDX-License-Identifier: Apache-2.0
/**
 * Fail-over of event store streams: while Cluster Sharding waits for the split brain resolver,
 * stand-ins on other nodes serve the streams of an unreachable node. {@link
 * io.holdfast.internal.failover.Handoffs} covers the orderly moves of shards.
 *
 * <p>The fence keeps two owners of a stream on different nodes apart, so a wrong route costs only
 * claims. {@link io.holdfast.internal.failover.LocalStreams} covers what the fence cannot see: two
 * actors on one node. {@link io.holdfast.internal.attempt} makes early retries safe.
 */
@NullMarked
package io.holdfast.internal.failover;

import org.jspecify.annotations.NullMarked;
