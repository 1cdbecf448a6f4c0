// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.keyspace.StoredEvent;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The state that the passes of a verification hand on to later ones. Thread-safe.
 *
 * <ol>
 *   <li>{@link LogPasses} fills the Bloom filter {@code logged} from the writer logs.
 *   <li>{@link EventPasses} fills the filter {@code stored}. It records the events that do not fit
 *       the logs in {@code unlogged}, {@code laterPositions} and {@code unknownWriters}.
 *   <li>{@link LogPasses} checks the logs against {@code stored}, and fills {@code lost} for a
 *       repair.
 *   <li>{@link UnloggedPass} and {@link WriterPass} judge the observations of step 2.
 * </ol>
 *
 * @param logEnds for each writer, the first position of its log that had no row when the
 *     verification began. Only earlier rows are compared with the events
 * @param laterPositions for each writer, the highest position of its log that its events name, if
 *     that is after the log's end
 * @param logged the batches that are in logs
 * @param stored the batches that have all their rows, the streams that have events or deletions,
 *     the snapshots that have chunks, and the subjects that have a key or were erased
 * @param unlogged batches that seemed to be in no log
 * @param lost batches that a log has, and that have no rows
 * @param unknownWriters writers of events that were not on the list of writers
 * @param streams how many streams were read
 * @param events how many events were read
 */
record Knowledge(
    Map<UUID, Long> logEnds,
    Map<UUID, Long> laterPositions,
    KeyFilter logged,
    KeyFilter stored,
    Findings findings,
    Set<Batch> unlogged,
    Set<LoggedBatch> lost,
    Set<UUID> unknownWriters,
    LongAdder streams,
    LongAdder events) {
  /** A batch that has all its rows. */
  record Batch(String persistenceId, long firstSequenceNr, long lastSequenceNr, long epoch) {
    static Batch of(StoredEvent last) {
      return new Batch(
          last.persistenceId(), last.batchFirstSequenceNr(), last.sequenceNr(), last.epoch());
    }

    long key() {
      return KeyFilter.batch(persistenceId, firstSequenceNr, epoch);
    }
  }

  /** The most unlogged or lost batches, and unknown writers, that are remembered. */
  static final int MAX_LOOKED_UP = 10_000;

  static Knowledge of(Map<UUID, Long> logEnds, KeyFilter logged, KeyFilter stored) {
    return new Knowledge(
        Map.copyOf(logEnds),
        new ConcurrentHashMap<>(),
        logged,
        stored,
        new Findings(),
        ConcurrentHashMap.newKeySet(),
        ConcurrentHashMap.newKeySet(),
        ConcurrentHashMap.newKeySet(),
        new LongAdder(),
        new LongAdder());
  }

  /**
   * Records a batch that names a position after its log's known end. Either the log has lost rows,
   * or the batch is new. A busy keyspace has many new ones, so these may fill only half of the set.
   */
  void addLater(Batch batch) {
    if (unlogged.size() < MAX_LOOKED_UP / 2) {
      unlogged.add(batch);
    }
  }

  static <T> void addTo(Set<T> set, T element) {
    if (set.size() < MAX_LOOKED_UP) {
      set.add(element);
    }
  }
}
