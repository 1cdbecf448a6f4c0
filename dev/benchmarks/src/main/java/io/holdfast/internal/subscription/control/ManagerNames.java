// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import java.util.Set;
import java.util.stream.Stream;

/** Lets a benchmark choose the node that fires the deadlines of a process manager. */
public final class ManagerNames {
  private ManagerNames() {}

  /** The name of a manager that runs on one of these addresses, if they are the whole cluster. */
  public static String on(String node, Set<String> nodes) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> "Timer" + i)
        .filter(name -> Placement.of(name + ".process", 1, nodes).contains(node))
        .findFirst()
        .orElseThrow();
  }
}
