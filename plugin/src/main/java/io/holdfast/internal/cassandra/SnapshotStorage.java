// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/**
 * The snapshots in a store's keyspace. It connects like {@link CassandraStorage}, and shares its
 * session. A shutdown does not interrupt a {@code change}. Thread-safe; nothing blocks.
 */
public final class SnapshotStorage {
  private final CassandraConnection connection;
  private final Duration roomTimeout;

  /** An operation waits at most {@code roomTimeout} for memory in the {@code ReadBudget}. */
  public SnapshotStorage(ClassicActorSystemProvider system, String store, Duration roomTimeout) {
    this.connection = CassandraConnection.get(system, store);
    this.roomTimeout = roomTimeout;
  }

  /**
   * Saves a snapshot and replaces all others of the same sequence number. The snapshot is visible
   * either completely or not at all.
   *
   * @param chunkSize the most bytes in a row
   */
  public CompletionStage<Void> save(SnapshotRow snapshot, int chunkSize) {
    return connection.change(
        () -> connected(tables -> tables.snapshotWrites().save(snapshot, chunkSize, roomTimeout)));
  }

  /**
   * Loads the snapshot with the highest sequence number that matches, and passes it to {@code use}.
   * Its bytes count as held until the use has completed.
   */
  public <T> CompletionStage<T> load(
      String persistenceId,
      SnapshotCriteria criteria,
      Function<Optional<SnapshotRow>, CompletionStage<T>> use) {
    Function<Tables, CompletionStage<T>> load =
        tables -> tables.snapshotLoads().load(persistenceId, criteria, roomTimeout, use);
    // A recovery waits for the first connection, up to connect.recovery-timeout.
    return connection.started().thenCompose(started -> connected(load));
  }

  public CompletionStage<Void> delete(String persistenceId, SnapshotCriteria criteria) {
    return connection.change(
        () -> connected(tables -> tables.snapshotWrites().delete(persistenceId, criteria)));
  }

  /** Deletes the chunks of a snapshot that has no row, because a save or a deletion was cut off. */
  public CompletionStage<Void> deleteChunks(UUID snapshotId) {
    return connected(tables -> tables.snapshotWrites().deleteChunks(snapshotId));
  }

  private <T> CompletionStage<T> connected(Function<Tables, CompletionStage<T>> operation) {
    return connection.tables().thenCompose(operation);
  }
}
