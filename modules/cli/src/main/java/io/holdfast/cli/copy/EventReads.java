// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.memory.ReadAhead;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the settled events of streams, at a limited rate. */
public record EventReads(CassandraStorage storage, Reads reads) {
  /**
   * Passes events to a consumer, page by page.
   *
   * @param from inclusive; all events before it may be deleted
   * @param to inclusive, up to which the stream is settled
   */
  public void forEachPage(String streamId, long from, long to, Consumer<List<EventRow>> consumer) {
    if (from > to) {
      return;
    }
    try (ReadAhead<EventRow> pages =
        Answers.get(
            storage.readEvents(
                streamId,
                new EventPages.Range(
                    from, to, Long.MAX_VALUE, storage.pageSize(), /* reverse= */ false),
                Use.byNode()))) {
      for (Optional<List<EventRow>> page = Answers.get(pages.next());
          page.isPresent();
          page = Answers.get(pages.next())) {
        reads.count(page.get().size()); // Waits if the rate is exceeded.
        consumer.accept(page.get());
      }
    }
  }

  EventDigest.Value digest(String streamId, long from, long to) {
    EventDigest digest = new EventDigest();
    forEachPage(streamId, from, to, page -> page.forEach(digest::add));
    return digest.value();
  }
}
