// SPDX-License-Identifier: Apache-2.0
/**
 * Fail-over of event store streams: while Cluster Sharding waits for the split brain resolver,
 * stand-ins on other nodes serve the streams of an unreachable node. {@link
 * io.holdfast.internal.failover.Handoffs} covers the orderly moves of shards.
 *
 * <p>The fence keeps two owners of a stream on different nodes apart, so a wrong route costs only
 * claims. {@link io.holdfast.internal.failover.LocalStreams} covers what the fence cannot see: two
 * actors on one node. {@link io.holdfast.internal.attempt} makes early retries safe.
 *
 * <p>A suspect is a member that this node cannot reach. A peer is a member that takes part in
 * failover, and a stranger is any other. A peer's <em>report</em> says which members it reaches,
 * and for which shards it is the home. A request is diverted if it bypasses Cluster Sharding. For
 * example, A and B report that they do not reach C, and the resolver will keep their side. Both
 * then divert each shard of C to the same one of them.
 *
 * <p><b>Tests.</b> In this package, start with {@code RoutingSearchTest}, {@code
 * ShardStaySearchTest} and {@code FailoverTest}. In {@code dev/integration-tests}, see {@code
 * it.fence.StandInsTest}.
 */
@NullMarked
package io.holdfast.internal.failover;

import org.jspecify.annotations.NullMarked;
