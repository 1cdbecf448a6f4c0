// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Step;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** The sorts of faults. Each is injected independently of the others. */
public enum FaultSort {
  /** Kills, freezes, isolations, restarts and clocks of applications. */
  APPLICATIONS,
  /** Kills, freezes and restarts of Cassandra nodes. */
  REPLICAS,
  /** Links that are cut or slow. */
  LINKS,
  /** Freezes of all Cassandra nodes but one, and then of that one. */
  MAJORITIES,
  /** Kills of all Cassandra nodes at once, as in a power failure. */
  OUTAGES,
  /** Applications that are frozen until others have taken over, and are cut off when they go on. */
  STALE_OWNERS,
  /** Cuts between one Cassandra node and the others, while applications still reach all of them. */
  LONE_REPLICAS,
  /**
   * Such cuts, but short ones. A write that has reached only that node fails when the cut ends, so
   * the next claim of its stream reads from changing pairs of nodes.
   */
  FLAPPING_LINKS,
  /** Frequent pauses of applications for 2–5 s, with a burst of appends behind each. */
  PAUSES,
  /** Only the closing of running applications' logs, which {@link #APPLICATIONS} includes. */
  CLOSED_LOGS,
  /** Only rolling restarts of the applications, which {@link #APPLICATIONS} includes. */
  ROLLING_RESTARTS;

  /** The sorts of a run that names none. */
  static final Set<FaultSort> USUAL =
      Collections.unmodifiableSet(EnumSet.of(APPLICATIONS, REPLICAS, LINKS));

  /** The steps that are among its faults. */
  Set<Step> steps() {
    return switch (this) {
      case APPLICATIONS -> Set.of(Step.CLOSED_LOG, Step.ROLLING_RESTART);
      case CLOSED_LOGS -> Set.of(Step.CLOSED_LOG);
      case ROLLING_RESTARTS -> Set.of(Step.ROLLING_RESTART);
      default -> Set.of();
    };
  }

  /** Whether it is there to leave writes on a single replica. */
  boolean strandsWrites() {
    return this == MAJORITIES || this == FLAPPING_LINKS;
  }
}
