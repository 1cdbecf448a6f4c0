// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the first event of each epoch of a stream. Epochs only grow, so if two events have the same
 * one, the events between them need not be read.
 */
final class EpochSearch {
  /** A range of at most this many events is read whole. A longer one is halved. */
  private static final int CLOSE = 100;

  private final Reads reads;
  private final String streamId;
  private final List<StoredEvent> begins = new ArrayList<>();

  private EpochSearch(Reads reads, String streamId) {
    this.reads = reads;
    this.streamId = streamId;
  }

  /**
   * Searches between two events.
   *
   * @param first the sequence number of an event that is not deleted
   * @param last the sequence number of an event at or after it
   * @throws StorageException if an event is missing
   */
  static List<StoredEvent> find(Reads reads, String streamId, long first, long last) {
    EpochSearch search = new EpochSearch(reads, streamId);
    StoredEvent begin = search.read(first);
    search.begins.add(begin);
    search.between(begin, search.read(last));
    return search.begins;
  }

  private void between(StoredEvent low, StoredEvent high) {
    long distance = high.sequenceNr() - low.sequenceNr();
    if (low.epoch() == high.epoch()) {
      return;
    } else if (distance > CLOSE) {
      StoredEvent middle = read(low.sequenceNr() + distance / 2);
      between(low, middle);
      between(middle, high);
      return;
    }
    long epoch = low.epoch();
    for (StoredEvent event : read(low.sequenceNr() + 1, high.sequenceNr())) {
      if (event.epoch() != epoch) {
        begins.add(event);
        epoch = event.epoch();
      }
    }
  }

  private StoredEvent read(long sequenceNr) {
    return read(sequenceNr, sequenceNr).stream()
        .findFirst()
        .orElseThrow(() ->
            new DamageException(
                streamId,
                "Event %s of '%s' has no row. If the stream's first events are not being deleted just now, look for damage with: holdfast verify"
                    .formatted(sequenceNr, streamId)));
  }

  private List<StoredEvent> read(long from, long to) {
    Partitions partitions = reads.keyspace().partitions();
    List<StoredEvent> events = new ArrayList<>();
    for (long p = partitions.lowestOf(from); p <= partitions.highestOf(to); p++) {
      reads.forEachPage(reads.keyspace().scanEvents(streamId, p, from, to), events::addAll);
    }
    // A row without a header was never acknowledged.
    events.removeIf(event -> event.writer() == null);
    return events;
  }
}
