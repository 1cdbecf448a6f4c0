// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.fence.Batch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Puts events into batches of a moderate size. An event that is larger is a batch of its own. All
 * events of a batch have the same transaction, or none.
 *
 * <p>A batch is one atomic write. The commands {@code copy} and {@code import} pass these batches
 * to their writer.
 */
public final class Batches {
  private static final int MAX_BYTES = 256 << 10;

  private Batches() {}

  /**
   * Splits events into batches.
   *
   * @param rows of one stream, ascending; at least one
   * @param after the highest sequence number of the stream that gets the batches
   * @param maxSize the maximum number of sequence numbers per batch
   */
  public static List<Batch<EventRow>> of(List<EventRow> rows, long after, int maxSize) {
    List<Batch<EventRow>> batches = new ArrayList<>();
    EventRow next = rows.get(0);
    if (next.sequenceNr() - after > maxSize) {
      // Fill the gap. Otherwise the writer might skip its numbers, which then count as deleted.
      batches.add(Batch.ofFillers(next.persistenceId(), after + 1, next.sequenceNr() - 1));
    }
    int first = 0;
    long bytes = 0;
    for (int i = 0; i < rows.size(); i++) {
      EventRow row = rows.get(i);
      long rowBytes = row.sizeInBytes() + row.tags().stream().mapToLong(String::length).sum();
      EventRow firstOfBatch = rows.get(first);
      boolean isFull =
          bytes + rowBytes > MAX_BYTES || row.sequenceNr() - firstOfBatch.sequenceNr() >= maxSize;
      boolean hasOtherTransaction = !Objects.equals(transaction(row), transaction(firstOfBatch));
      if (i > first && (isFull || hasOtherTransaction)) {
        batches.add(batch(rows.subList(first, i)));
        first = i;
        bytes = 0;
      }
      bytes += rowBytes;
    }
    if (first < rows.size()) {
      batches.add(batch(rows.subList(first, rows.size())));
    }
    return batches;
  }

  private static Batch<EventRow> batch(List<EventRow> rows) {
    Set<String> types = new HashSet<>();
    Set<String> tags = new HashSet<>();
    for (EventRow row : rows) {
      types.add(row.type());
      tags.addAll(row.tags());
    }
    return new Batch<>(
        rows.get(0).persistenceId(),
        rows.get(0).sequenceNr(),
        rows.get(rows.size() - 1).sequenceNr(),
        rows,
        types,
        tags,
        transaction(rows.get(0)));
  }

  private static @Nullable UUID transaction(EventRow row) {
    return row.content() instanceof StreamEvent event ? event.transaction() : null;
  }
}
