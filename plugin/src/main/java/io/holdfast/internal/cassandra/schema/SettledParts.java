// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.events.BatchRows;
import io.holdfast.internal.cassandra.events.EventHeader;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.HeaderColumns;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.events.StreamsTable;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.fence.StreamOwnership;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Finds a transaction whose commit the events prove: a takeover has kept its part, or the part's
 * writer has gone on in the same epoch. One replica lists the headers, because a quorum would
 * repair half rows. A quorum then confirms each part with whole rows.
 */
record SettledParts(SetupRequests requests, String keyspace, Partitions partitions) {
  /** {@code limits} is the end of the query of the table {@code events}. */
  CompletionStage<Optional<UUID>> findTransaction(String limits) {
    return requests
        .pageOfOneReplica(
            "SELECT persistence_id, seq_nr, header FROM %s.events %s".formatted(keyspace, limits))
        .thenCompose(this::search);
  }

  private CompletionStage<Optional<UUID>> search(AsyncResultSet page) {
    CompletionStage<Optional<UUID>> search = completedFuture(Optional.empty());
    for (Row row : page.currentPage()) {
      search =
          search.thenCompose(found -> found.isPresent() ? completedFuture(found) : confirm(row));
    }
    return search.thenCompose(found ->
        found.isEmpty() && page.hasMorePages()
            ? page.fetchNextPage().thenCompose(this::search)
            : completedFuture(found));
  }

  private CompletionStage<Optional<UUID>> confirm(Row listed) {
    if (!beginsPart(listed)) {
      return completedFuture(Optional.empty());
    }
    String id = requireNonNull(listed.getString("persistence_id"));
    long first = listed.getLong("seq_nr");
    // The stream's row is read first, because the events up to its head never change afterwards.
    return requests
        .rows(StreamsTable.selectOne(keyspace, id))
        .thenApply(rows -> rows.stream().findFirst().flatMap(row -> StoredStream.of(row).owner()))
        .thenApply(row -> row.map(StreamOwnership::head).orElse(0L))
        .thenCompose(head ->
            readAfter(id, first - 1)
                .thenCompose(event ->
                    event.isPresent()
                        ? ifSettled(id, event.get(), head)
                        : completedFuture(Optional.empty())));
  }

  private static boolean beginsPart(Row listed) {
    ByteBuffer bytes = listed.getByteBuffer("header");
    try {
      EventHeader header = bytes == null ? null : EventHeader.decode(bytes);
      return header != null
          && header.transaction() != null
          && header.batchFirstSequenceNr() == listed.getLong("seq_nr");
    } catch (IllegalStateException damaged) {
      return false; // Each read of that event reports the damage.
    }
  }

  private CompletionStage<Optional<UUID>> ifSettled(String id, Row event, long head) {
    EventHeader header = HeaderColumns.read(event);
    Optional<UUID> transaction = Optional.ofNullable(header.transaction());
    return header.batchLastSequenceNr() <= head
        ? completedFuture(transaction)
        : readAfter(id, header.batchLastSequenceNr())
            .thenApply(next ->
                next.filter(row -> BatchRows.epoch(row) == BatchRows.epoch(event))
                    .flatMap(row -> transaction));
  }

  private CompletionStage<Optional<Row>> readAfter(String id, long sequenceNr) {
    return requests
        .rows(EventsTable.selectNext(keyspace, id, partitions, sequenceNr))
        .thenApply(rows -> rows.stream().filter(HeaderColumns::isIn).findFirst());
  }
}
