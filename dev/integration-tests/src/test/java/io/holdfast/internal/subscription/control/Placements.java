// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import java.util.Set;
import java.util.stream.Stream;

/** Lets a test choose the node on which a subscription with one instance runs. */
public final class Placements {
  private Placements() {}

  /**
   * A name whose subscription runs on a node.
   *
   * @param suffix follows the name in that of the subscription
   * @param nodes the addresses of all nodes
   */
  public static String nameOn(String node, Set<String> nodes, String prefix, String suffix) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> prefix + i)
        .filter(name -> Placement.of(name + suffix, 1, nodes).contains(node))
        .findFirst()
        .orElseThrow();
  }
}
