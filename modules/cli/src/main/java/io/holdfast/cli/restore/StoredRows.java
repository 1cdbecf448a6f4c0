// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRows;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.table.TableScan;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads events as they are stored, whether their stream is settled or not. Methods block. */
record StoredRows(Reads reads) {
  /** Empty for a row that cannot be read. */
  static Optional<EventRow> eventIn(Row row) {
    StoredEvent stored = StoredEvent.of(row);
    return stored.isReadable() ? EventRows.read(stored.persistenceId(), row) : Optional.empty();
  }

  /** Tests the events in a range of sequence numbers, in order, until one fails. */
  boolean allPass(String id, long from, long to, Predicate<EventRow> test) {
    Partitions partitions = reads.keyspace().partitions();
    for (long p = partitions.lowestOf(from); p <= partitions.highestOf(to); p++) {
      TableScan<Row> scan = new Cql(reads).scan(EventsTable.SCAN_PARTITION.cql(), id, p, from, to);
      List<Row> page;
      do {
        page = reads.get(keyspace -> scan.next());
        reads.count(page.size());
        if (!page.stream().flatMap(row -> eventIn(row).stream()).allMatch(test)) {
          return false;
        }
      } while (!page.isEmpty());
    }
    return true;
  }

  void forEach(String id, long from, long to, Consumer<EventRow> action) {
    var _ =
        allPass(
            id,
            from,
            to,
            event -> {
              action.accept(event);
              return true;
            });
  }

  /** Passes on the events that a cut removes. */
  void forEachRemoved(StreamCut cut, Consumer<EventRow> action) {
    List<FoundStream.Batch> removed = cut.removed();
    if (!removed.isEmpty()) {
      forEach(
          cut.id(),
          removed.get(0).first(),
          removed.get(removed.size() - 1).last(),
          event -> {
            if (cut.removes(event.sequenceNr())) {
              action.accept(event);
            }
          });
    }
  }
}
