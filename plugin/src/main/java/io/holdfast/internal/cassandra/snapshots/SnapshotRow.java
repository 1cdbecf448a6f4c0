// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.cassandra.table.Checksum;
import io.holdfast.internal.serialization.SerializedObject;
import org.jspecify.annotations.Nullable;

/** A persistent actor's saved state, with the application's metadata and the time of the save. */
public record SnapshotRow(
    String persistenceId,
    long sequenceNr,
    long timestampMillis,
    SerializedObject snapshot,
    @Nullable SerializedObject metadata) {
  public SnapshotRow {
    requireNonNull(persistenceId, "persistenceId");
    requireNonNull(snapshot, "snapshot");
  }

  public int checksum() {
    return new Checksum().add(persistenceId).add(sequenceNr).add(snapshot).add(metadata).value();
  }
}
