// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.redact;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.serialization.SerializedObject;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Plans the changes of persistent actors' snapshots. They are rewritten, not deleted, because their
 * events may be gone. Thread-safe.
 */
final class ActorSnapshots {
  private static final int CHUNK_BYTES = 256 << 10;

  private final LocalNode node;
  private final Secret secret;
  private final Plan plan;

  /** The snapshots whose chunks no row has named yet, and whether a chunk has the secret. */
  private final Map<UUID, Boolean> chunked = new ConcurrentHashMap<>();

  ActorSnapshots(LocalNode node, Secret secret, Plan plan) {
    this.node = node;
    this.secret = secret;
    this.plan = plan;
  }

  /** Must get all rows of {@code snapshot_chunks} first. */
  void checkChunk(Row row) {
    chunked.merge(requireNonNull(row.getUuid("snapshot_id")), secret.isIn(row), Boolean::logicalOr);
  }

  /** Checks a row of {@code snapshots}, which a later one of its number may have superseded. */
  void check(Row row) {
    String id = requireNonNull(row.getString("persistence_id"));
    long sequenceNr = row.getLong("seq_nr");
    String place = "snapshot %s of '%s'".formatted(sequenceNr, id);
    Boolean isInChunk = chunked.remove(requireNonNull(row.getUuid("snapshot_id")));
    boolean isInRows = Boolean.TRUE.equals(isInChunk) || secret.isIn(row);
    if (!isInRows && isInChunk == null) {
      return; // With chunks, the secret may span two of them, or be compressed.
    }
    SnapshotRow latest = load(id, sequenceNr).orElse(null);
    if (latest == null) {
      plan.leave(place, "it is damaged, and may have the secret; run `holdfast repair`");
    } else if (hasSecret(cleaned(latest))) {
      plan.leave(
          place,
          "it is encoded, or not in a string value of JSON; use --binary, or let the actor delete it");
    } else if (isInRows || hasSecret(latest)) {
      plan.change(
          Plan.Kind.ACTOR_SNAPSHOT,
          place,
          writing -> {
            SnapshotRow clean = cleaned(load(id, sequenceNr).orElseThrow());
            writing.change(() -> writing.snapshots().save(clean, CHUNK_BYTES));
          });
    }
  }

  /** Chunks without a row cannot be searched reliably, and nobody needs them. */
  void checkOrphans() {
    for (UUID id : chunked.keySet()) {
      plan.change(
          Plan.Kind.SNAPSHOT,
          "unfinished snapshot " + id,
          writing -> writing.change(() -> writing.snapshots().deleteChunks(id)));
    }
  }

  private Optional<SnapshotRow> load(String id, long sequenceNr) {
    try {
      return node.reads()
          .get(keyspace ->
              node.snapshots()
                  .load(
                      id,
                      SnapshotCriteria.between(sequenceNr, sequenceNr),
                      CompletableFuture::completedFuture));
    } catch (StorageException e) {
      if (DamageException.in(e).isEmpty()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private boolean hasSecret(SnapshotRow snapshot) {
    return secret.isIn(snapshot.persistenceId())
        || secret.isIn(snapshot.snapshot())
        || secret.isIn(snapshot.metadata());
  }

  private SnapshotRow cleaned(SnapshotRow stored) {
    SerializedObject metadata = stored.metadata();
    return new SnapshotRow(
        stored.persistenceId(),
        stored.sequenceNr(),
        stored.timestampMillis(),
        secret.removeFrom(stored.snapshot()),
        metadata == null ? null : secret.removeFrom(metadata));
  }
}
