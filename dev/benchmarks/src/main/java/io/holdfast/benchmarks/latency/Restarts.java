// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.load.Workload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Divides the commands of a workload evenly among nodes that run one after the other. */
record Restarts(Workload workload, int nodes) {
  private static final double COLD_SHARE = 1.0 / 8;
  private static final double TOLERANCE = 0.01;
  private static final int MAX_NODES = 1_000;

  /** The state in which a command finds its stream. */
  enum Kind {
    /** This node has used it. */
    WARM,
    /** It does not exist. */
    NEW,
    /** Only earlier nodes have used it. */
    COLD
  }

  /** The fewest restarts that make about an eighth of the commands cold, or else come closest. */
  static Restarts of(Workload workload) {
    Restarts best = new Restarts(workload, 1);
    double least = COLD_SHARE;
    for (int nodes = 2;
        nodes <= Math.min(MAX_NODES, workload.events()) && least > TOLERANCE;
        nodes++) {
      Restarts tried = new Restarts(workload, nodes);
      double distance = Math.abs(tried.coldShare() - COLD_SHARE);
      if (distance < least) {
        best = tried;
        least = distance;
      }
    }
    return best;
  }

  /** The first command of a node. Both are numbered from 0. */
  int first(int node) {
    return (int) ((long) node * workload.events() / nodes);
  }

  double coldShare() {
    return (double) Collections.frequency(kinds(), Kind.COLD) / workload.events();
  }

  /** The kind of each command. */
  List<Kind> kinds() {
    List<Kind> kinds = new ArrayList<>();
    Map<Integer, Integer> owners = new HashMap<>();
    for (int node = 0; node < nodes; node++) {
      for (int command = first(node); command < first(node + 1); command++) {
        Integer owner = owners.put(workload.streamOf(command), node);
        kinds.add(owner == null ? Kind.NEW : owner == node ? Kind.WARM : Kind.COLD);
      }
    }
    return kinds;
  }
}
