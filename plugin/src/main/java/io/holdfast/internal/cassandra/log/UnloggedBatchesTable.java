// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.writerlog.AdoptionPlace;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The table {@code unlogged_batches}: batches whose write failed, but which may be stored.
 *
 * <p>Suppose that the write of events 5–7 times out, and the stream is next claimed a month later.
 * The claim must log the batch for the feed (<em>adopt</em> it), unless its writer has. But that
 * part of the log may be deleted by then. The batch then counts as logged unless it is listed here.
 * A failed batch is the last one of its epoch, so the epoch is its key.
 *
 * <p>An import also records here where it has adopted a batch, so that no claim adopts it again:
 * {@code adopted_by} is the writer, and {@code adopted_at} the position in its log.
 */
public final class UnloggedBatchesTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "unlogged_batches",
          """
          CREATE TABLE IF NOT EXISTS %s.unlogged_batches (
            persistence_id text,
            epoch bigint,
            first_seq_nr bigint,
            adopted_by timeuuid,
            adopted_at bigint,
            PRIMARY KEY (persistence_id, epoch))
          WITH read_repair = 'BLOCKING'\
          """
              + TableDefinition.COMPACTION,
          "adopted_by timeuuid",
          "adopted_at bigint");

  private static final TableStatement INSERT =
      DEFINITION.statement(
          "INSERT INTO %s.unlogged_batches (persistence_id, epoch, first_seq_nr) VALUES (?, ?, ?)"
              + " USING TIMESTAMP 1"); // Any time will do: the value is never changed or deleted.
  private static final TableStatement RECORD_ADOPTION =
      DEFINITION.statement(
          "UPDATE %s.unlogged_batches SET adopted_by = ?, adopted_at = ? WHERE persistence_id = ? AND epoch = ?");
  private static final TableStatement SELECT =
      DEFINITION.statement(
          "SELECT first_seq_nr, adopted_by, adopted_at FROM %s.unlogged_batches WHERE persistence_id = ? AND epoch = ?");

  /** Only the ids are used, but a read repairs only the columns that it selects. */
  private static final TableStatement SELECT_SEVERAL =
      DEFINITION.statement(
          "SELECT persistence_id, epoch, first_seq_nr, adopted_by, adopted_at FROM %s.unlogged_batches WHERE persistence_id IN ? PER PARTITION LIMIT 1 LIMIT ?");

  private final Requests requests;
  private final Statements statements;

  public UnloggedBatchesTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  public CompletionStage<Void> insert(LogEntry batch) {
    return requests
        .send(
            statements
                .get(INSERT)
                .bind(batch.persistenceId(), batch.epoch(), batch.firstSequenceNr()),
            "record that a batch of stream '%s' is not logged",
            batch.persistenceId())
        .thenApply(stored -> null);
  }

  /** Records a completed adoption of a stream's last batch. */
  public CompletionStage<Void> recordAdoption(LogEntry batch, AdoptionPlace place) {
    return requests
        .send(
            statements
                .get(RECORD_ADOPTION)
                .bind(place.writer(), place.position(), batch.persistenceId(), batch.epoch()),
            "record that a batch of stream '%s' is adopted",
            batch.persistenceId())
        .thenApply(stored -> null);
  }

  public CompletionStage<Optional<AdoptionPlace>> readAdoption(LogEntry batch) {
    return read(batch).thenApply(found -> found.flatMap(UnloggedBatchesTable::adoption));
  }

  private static Optional<AdoptionPlace> adoption(Row row) {
    return row.isNull("adopted_by")
        ? Optional.empty()
        : Optional.of(
            new AdoptionPlace(
                requireNonNull(row.getUuid("adopted_by")), row.getLong("adopted_at")));
  }

  public CompletionStage<Boolean> contains(LogEntry batch) {
    return read(batch)
        .thenApply(
            row -> row.isPresent() && row.get().getLong("first_seq_nr") == batch.firstSequenceNr());
  }

  private CompletionStage<Optional<Row>> read(LogEntry batch) {
    return requests
        .send(
            statements.get(SELECT).bind(batch.persistenceId(), batch.epoch()),
            "read whether a batch of stream '%s' is logged",
            batch.persistenceId())
        .thenApply(page -> Optional.ofNullable(page.one()));
  }

  /** The streams among these that have a row. */
  public CompletionStage<Set<String>> among(Set<String> persistenceIds) {
    return requests
        .inLimits()
        .readPartitions(List.copyOf(persistenceIds), this::readFirstRows)
        .thenApply(rows ->
            rows.stream()
                .map(row -> requireNonNull(row.getString(0), "persistence_id"))
                .collect(Collectors.toSet()));
  }

  private CompletionStage<List<Row>> readFirstRows(List<String> ids) {
    return requests.readAll(
        statements.get(SELECT_SEVERAL).bind(ids, ids.size()).setPageSize(ids.size()),
        () -> "read whether the batches of %s streams are logged".formatted(ids.size()));
  }
}
