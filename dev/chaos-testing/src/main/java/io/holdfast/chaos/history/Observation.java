// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.history;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** A fact that the run has seen in processes or in Cassandra's tables, not in a client's answer. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Observation.Log.class, name = "log"),
  @JsonSubTypes.Type(value = Observation.Erased.class, name = "erased"),
  @JsonSubTypes.Type(value = Observation.Stop.class, name = "stop"),
  @JsonSubTypes.Type(value = Observation.RollingRestart.class, name = "rollingRestart"),
  @JsonSubTypes.Type(value = Observation.ClosedAlive.class, name = "closedAlive")
})
public sealed interface Observation {
  /** Whether a writer log has an end, and who recorded it. */
  enum LogState {
    OPEN,
    /** Open, although its writer has been silent for much longer than a closing takes. */
    OVERDUE,
    /** Ended by its writer. */
    ENDED,
    /** Ended by other nodes. */
    CLOSED
  }

  /**
   * A writer log at the end of a run.
   *
   * @param deletedRows how many rows before the log's beginning are gone
   * @param missingRow the first position that readers need and that has no row; 0 for none
   * @param earlyMillis how much longer the youngest row before the beginning had to be kept; 0 if
   *     it was old enough
   */
  record Log(long writer, LogState state, long deletedRows, long missingRow, long earlyMillis)
      implements Observation {}

  /** An actor's events up to a version are gone for the feed, too. */
  record Erased(String stream, long to) implements Observation {}

  /**
   * An application was asked to stop.
   *
   * @param inTime false if the run had to kill it
   */
  record Stop(String application, boolean inTime) implements Observation {}

  /** All applications were replaced in turn, and the cluster has recovered after each stop. */
  record RollingRestart(int applications) implements Observation {}

  /** The log of a running application was closed. */
  record ClosedAlive(String application) implements Observation {}
}
