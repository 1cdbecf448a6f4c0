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
 * Spreads instances evenly over nodes, by rendezvous hashing with bounded loads, so that most stay
 * where they are when a node comes or goes.
 */
final class Placement {
  private Placement() {}

  /** The node of each instance. There must be at least one node. */
  static List<String> of(String subscription, int instances, Set<String> nodes) {
    int share = instances / nodes.size();
    Map<String, Integer> loads = new HashMap<>();
    List<String> placed = new ArrayList<>();
    for (int instance = 0; instance < instances; instance++) {
      int max = instance < share * nodes.size() ? share : share + 1;
      long key = (long) (subscription.hashCode() + instance) << Integer.SIZE;
      String best =
          nodes.stream()
              .filter(node -> loads.getOrDefault(node, 0) < max)
              .max(
                  Comparator.<String>comparingLong(
                          node -> new SplittableRandom(key + node.hashCode()).nextLong())
                      .thenComparing(Comparator.naturalOrder()))
              .orElseThrow();
      loads.merge(best, 1, Integer::sum);
      placed.add(best);
    }
    return placed;
  }
}
