// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.session.Requests;
import io.holdfast.internal.cassandra.table.Statements;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The last row of a partition of the events table. Its batch need not be settled.
 *
 * @param event empty for a filler
 * @param logPosition the writer's next free log position when it issued the batch; 0 if it kept no
 *     log
 */
public record LastRow(
    String persistenceId,
    long sequenceNr,
    Optional<EventRow> event,
    UUID writer,
    long logPosition) {
  /** Reads the same partition of several streams with one request. Fails if a row is damaged. */
  public static CompletionStage<List<LastRow>> read(
      Requests requests, Statements statements, List<String> persistenceIds, long partitionNr) {
    int count = persistenceIds.size();
    return requests
        .readAll(
            statements
                .get(EventsTable.SELECT_LAST_ROWS)
                .bind(persistenceIds, partitionNr, 0L, count)
                .setPageSize(Integer.MAX_VALUE),
            () -> "read the last events of %s streams".formatted(count))
        .thenApply(rows -> rows.stream().map(LastRow::of).toList());
  }

  private static LastRow of(Row row) {
    String id = requireNonNull(row.getString("persistence_id"), "persistence_id");
    long sequenceNr = EventRows.sequenceNr(row);
    if (!HeaderColumns.isIn(row)) {
      throw Damage.incomplete(id, sequenceNr, "its header");
    }
    EventHeader header = HeaderColumns.read(id, row);
    return new LastRow(
        id, sequenceNr, EventRows.read(id, row, header), header.writer(), header.logPosition());
  }
}
