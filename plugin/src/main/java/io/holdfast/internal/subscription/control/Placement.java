// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Spreads instances evenly over nodes, by rendezvous hashing: each goes to the node that has room
 * and the highest hash with it. So most stay where they are when a node comes or goes.
 */
final class Placement {
  private Placement() {}

  /** The node of each instance. There must be at least one node. */
  static List<String> of(String subscription, int instances, Set<String> nodes) {
    int share = instances / nodes.size();
    Map<String, Integer> loads = new HashMap<>();
    List<String> placed = new ArrayList<>();
    for (int instance = 0; instance < instances; instance++) {
      boolean isRemainder = instance >= share * nodes.size();
      int maxLoad = isRemainder ? share + 1 : share;
      long seed = (long) (subscription.hashCode() + instance) << Integer.SIZE;
      Comparator<String> byHash =
          Comparator.comparingLong(node -> new SplittableRandom(seed + node.hashCode()).nextLong());
      String best =
          nodes.stream()
              .filter(node -> loads.getOrDefault(node, 0) < maxLoad)
              .max(byHash.thenComparing(Comparator.naturalOrder()))
              .orElseThrow();
      loads.merge(best, 1, Integer::sum);
      placed.add(best);
    }
    return placed;
  }
}
