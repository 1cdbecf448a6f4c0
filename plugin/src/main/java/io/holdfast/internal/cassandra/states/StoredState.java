// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.states;

import io.holdfast.internal.writerlog.LogEntry;
import java.util.Set;

/**
 * The latest revision of a durable state, with what is known of the writes that did not store it.
 *
 * @param refusedWrites the numbers of writes that will never be stored
 */
public record StoredState(DurableStateRow latest, Set<Long> refusedWrites) {
  public StoredState {
    refusedWrites = Set.copyOf(refusedWrites);
  }

  /** Whether a logged write is stored, or never will be. */
  public boolean isDecided(LogEntry write) {
    return latest.revision() >= write.firstSequenceNr() || refusedWrites.contains(write.epoch());
  }
}
