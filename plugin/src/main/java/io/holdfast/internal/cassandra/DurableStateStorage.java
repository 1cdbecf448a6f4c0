// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.states.DurableStateRow;
import io.holdfast.internal.cassandra.states.DurableStateWrite;
import io.holdfast.internal.cassandra.states.DurableStateWrite.WriteLog;
import io.holdfast.internal.cassandra.states.DurableStatesTable;
import io.holdfast.internal.cassandra.states.StoredState;
import io.holdfast.internal.cassandra.table.PersistenceIdPages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.writerlog.LogEntry;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/**
 * The durable states in a store's keyspace. It connects like {@link CassandraStorage}, and shares
 * its session. Stages fail with a {@link StorageException}. Thread-safe; nothing blocks.
 */
public final class DurableStateStorage {
  private final CassandraConnection connection;

  public DurableStateStorage(ClassicActorSystemProvider system, String store) {
    this.connection = CassandraConnection.get(system, store);
  }

  /** The latest revision, for an actor that goes on from it. Waits for a starting connection. */
  public CompletionStage<DurableStateRow> recover(String persistenceId, Use use) {
    return connection
        .started()
        .thenCompose(started -> states(table -> table.recover(persistenceId, use)));
  }

  /** The latest revision, and the writes that were refused for good. */
  public CompletionStage<StoredState> read(String persistenceId, Use use) {
    return states(table -> table.read(persistenceId, use));
  }

  /** Makes sure that a logged write is stored or never will be, and returns the latest revision. */
  public CompletionStage<DurableStateRow> decide(LogEntry write, Use use) {
    return states(table -> table.decide(write, use));
  }

  public CompletionStage<PersistenceIdPages> readIds(Optional<String> firstId) {
    return states(table ->
        completedFuture(table.readIds(firstId.orElse(null), connection.settings().pageSize())));
  }

  private <T> CompletionStage<T> states(
      Function<DurableStatesTable, CompletionStage<T>> operation) {
    return StorageException.withoutEffect(
        connection.tables().thenCompose(tables -> operation.apply(tables.durableStates())));
  }

  /**
   * Stores a revision if the one before it is the latest. {@code log} records it for the feed
   * first. A shutdown waits for the write, and the store lock guards each attempt.
   *
   * @param timeout how long the write is retried while its outcome is unknown
   * @return empty if the revision is stored; otherwise the latest revision, or 0 if there is none,
   *     and this write has stored nothing and never will
   */
  public CompletionStage<OptionalLong> write(DurableStateRow row, Duration timeout, WriteLog log) {
    return write(row, row.revision() - 1, timeout, log);
  }

  /** The same for a copy, which skips the revisions after the {@code previous} one. */
  public CompletionStage<OptionalLong> write(
      DurableStateRow row, long previous, Duration timeout, WriteLog log) {
    return connection.change(() ->
        new DurableStateWrite(
                row,
                writeId ->
                    connection.guarded(all -> all.durableStates().write(row, previous, writeId)),
                connection::isClosed,
                Clocks.system(),
                timeout)
            .run(log));
  }
}
