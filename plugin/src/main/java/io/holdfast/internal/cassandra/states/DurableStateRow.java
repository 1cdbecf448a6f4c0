// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.states;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.cassandra.table.Checksum;
import io.holdfast.internal.serialization.SerializedObject;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One revision of a durable state.
 *
 * @param revision 1 for the first write of a persistence id, and one more for each later one; 0 if
 *     nothing is stored
 * @param storedAt by the clock of the node that wrote it
 * @param tag the tag that the actor gives its states; may be empty. A deletion without one keeps
 *     the tag that is stored
 * @param state null if this revision is a deletion, or if nothing is stored
 */
public record DurableStateRow(
    String persistenceId,
    long revision,
    Instant storedAt,
    String tag,
    @Nullable SerializedObject state) {
  public DurableStateRow {
    requireNonNull(persistenceId, "persistenceId");
    requireNonNull(storedAt, "storedAt");
    requireNonNull(tag, "tag");
  }

  public int checksum() {
    return new Checksum()
        .add(persistenceId)
        .add(revision)
        .add(state)
        .add(state == null ? "" : tag)
        .value();
  }
}
