// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

/**
 * The destination of the requests to a shard.
 *
 * @param node the id of a {@link Node}; empty if the kind needs none
 */
public record Route(Kind kind, String node) {
  /** How requests travel. */
  public enum Kind {
    /** Through Cluster Sharding, as usual. */
    SHARDING,
    /** Directly to the shard on its node, which needs no coordinator. */
    HOME,
    /** To stand-ins on the node. */
    STAND_IN
  }

  public static final Route SHARDING = new Route(Kind.SHARDING, "");
}
