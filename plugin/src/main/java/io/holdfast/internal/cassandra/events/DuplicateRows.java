// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.Statements;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Fails a read that meets an event in two partitions, and tells the operator what to delete.
 *
 * <p>Before schema version 3, a claim could treat the first rows of an unacknowledged batch as
 * history and leave the other rows. The stream then continued in the next partition, with the same
 * sequence numbers and a later epoch. With partitions of 100, the batch 99–102 is in partition 0.
 * If the claim kept 99–100, a new 101 went to partition 1, and the old 101–102 must go.
 */
final class DuplicateRows {
  private final Requests requests;
  private final Statements statements;
  private final Partitions partitions;
  private final String keyspace;

  DuplicateRows(Requests requests, Statements statements, Partitions partitions, String keyspace) {
    this.requests = requests;
    this.statements = statements;
    this.partitions = partitions;
    this.keyspace = keyspace;
  }

  /**
   * Fails if rows that were read from a partition are in the next one as well. This is possible
   * only if a batch began in the one and ended beyond it, so usually nothing is read.
   *
   * @param from the first sequence number of the read
   * @param to the last sequence number that was read from the partition
   */
  CompletionStage<Void> check(String persistenceId, long partitionNr, long from, long to) {
    boolean endsWithinPartition = partitions.highestOf(to) == partitionNr;
    return endsWithinPartition
        ? completedFuture(null)
        : readFirstRow(persistenceId, partitionNr + 1, from, to)
            .thenCompose(newer ->
                newer.isEmpty()
                    ? completedFuture(null)
                    : fail(persistenceId, EventRows.sequenceNr(newer.get())));
  }

  /** Fails with the two partitions' numbers, and the statement that deletes the older rows. */
  <T> CompletionStage<T> fail(String persistenceId, long sequenceNr) {
    long lower = partitions.lowestOf(sequenceNr); // A row can be only here, or in the next one.
    return readFirstRow(persistenceId, lower + 1, /* from= */ 1, sequenceNr)
        .thenCompose(newer -> {
          long firstDuplicate = newer.map(EventRows::sequenceNr).orElse(1L);
          return readFirstRow(persistenceId, lower, firstDuplicate, sequenceNr)
              .thenApply(older -> deletion(persistenceId, lower, older, newer));
        })
        .thenApply(deletion -> {
          throw Damage.twice(persistenceId, sequenceNr, lower, deletion);
        });
  }

  private CompletionStage<Optional<Row>> readFirstRow(
      String persistenceId, long partitionNr, long from, long to) {
    return requests
        .send(
            statements
                .get(EventsTable.SELECT_BATCH)
                .bind(persistenceId, partitionNr, from, to)
                .setPageSize(1),
            "compare two partitions of stream '%s'",
            persistenceId)
        .thenApply(page -> Optional.ofNullable(page.one()));
  }

  /**
   * The statement that deletes the older rows. Its timestamp is their epoch, so it spares later
   * ones. Empty if a row is gone meanwhile, or the lower partition's epoch is not the older one.
   */
  private Optional<String> deletion(
      String persistenceId, long partitionNr, Optional<Row> older, Optional<Row> newer) {
    if (older.isEmpty() || newer.isEmpty()) {
      return Optional.empty();
    }
    long epoch = BatchRows.epoch(older.get());
    return epoch >= BatchRows.epoch(newer.get())
        ? Optional.empty()
        : Optional.of(
            "DELETE FROM %s.events USING TIMESTAMP %s WHERE persistence_id = '%s' AND partition_nr = %s AND seq_nr >= %s"
                .formatted(
                    keyspace,
                    epoch,
                    persistenceId.replace("'", "''"),
                    partitionNr,
                    EventRows.sequenceNr(newer.get())));
  }
}
