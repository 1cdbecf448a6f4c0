// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

import com.datastax.oss.driver.api.core.cql.Row;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot without its content.
 *
 * @param chunks how many rows of {@code snapshot_chunks} have its bytes; 0 if its own row has them
 * @param savedAt null if the row lacks this column
 */
public record StoredSnapshot(
    String persistenceId, long sequenceNr, UUID id, int chunks, @Nullable Instant savedAt) {
  public static StoredSnapshot of(Row row) {
    return of(Objects.requireNonNull(row.getString("persistence_id")), SnapshotKey.of(row));
  }

  public static StoredSnapshot of(String persistenceId, SnapshotKey key) {
    return new StoredSnapshot(
        persistenceId, key.sequenceNr(), key.id(), Math.max(0, key.chunks()), key.savedAt());
  }
}
