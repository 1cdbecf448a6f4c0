// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.internal.cassandra.events.EventRow;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses between writers that wrote to one id at the same time, as Pekko's replay filter does in
 * its default mode. A new writer replaces the event at its first sequence number, and later events
 * of the writers before it count no more. Not thread-safe.
 *
 * <p>For example, {@link SourceEvents} adds the rows A1, A2, B2, A3, B3 of the writers A and B. B2
 * replaces A2, and makes A an <em>old</em> writer, so A3 is discarded. {@link #poll} returns A1,
 * B2, B3. It holds the last event back, because the next row may replace it.
 */
final class ReplayFilter {
  private static final int MAX_OLD_WRITERS = 10;

  private final Consumer<EventRow> discarded;
  private final Deque<String> oldWriters = new ArrayDeque<>();
  private final Deque<EventRow> chosen = new ArrayDeque<>();
  private String writer = "";

  ReplayFilter(Consumer<EventRow> discarded) {
    this.discarded = discarded;
  }

  /** Takes the next row. Sequence numbers never fall. */
  void add(EventRow row) {
    if (!row.writerUuid().equals(writer)) {
      if (oldWriters.contains(row.writerUuid())) {
        discarded.accept(row);
        return;
      }
      if (!writer.isEmpty()) {
        oldWriters.add(writer);
      }
      if (oldWriters.size() > MAX_OLD_WRITERS) {
        oldWriters.remove();
      }
      writer = row.writerUuid();
    }
    if (!chosen.isEmpty() && chosen.getLast().sequenceNr() == row.sequenceNr()) {
      discarded.accept(chosen.removeLast());
    }
    chosen.add(row);
  }

  /** A recovery from a snapshot does not know the writers before it. */
  void forgetWriters() {
    oldWriters.clear();
    writer = "";
  }

  /**
   * The next event that no later row can replace; null if there is none yet.
   *
   * @param ended whether all rows were added
   */
  @Nullable EventRow poll(boolean ended) {
    return chosen.size() > (ended ? 0 : 1) ? chosen.remove() : null;
  }
}
