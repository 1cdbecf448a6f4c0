// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.internal.fence.StreamOwnership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * What a backup has of one stream. Its parts may be from different moments.
 *
 * @param batches in order
 */
record FoundStream(
    String id, Optional<Row> row, List<Batch> batches, Logged logged, List<Snapshot> snapshots) {

  /**
   * The row in {@code streams}.
   *
   * @param created the age of the stream
   * @param taken the age of its last takeover
   * @param changed the age of the last write of its deletion and properties, which a claim repeats
   * @param isCut whether an interrupted run has stored the stream's new end here
   */
  record Row(StreamOwnership owner, Age created, Age taken, Age changed, boolean isCut) {}

  /**
   * The rows of a batch, or of a run of old batches of one epoch.
   *
   * @param isWhole whether it has its last row
   * @param isTimed whether its age comes from a clock that was compared with Cassandra's
   * @param eventIds with {@code causes}, the links that the events' metadata has
   */
  record Batch(
      long first,
      long last,
      long epoch,
      boolean isWhole,
      boolean endsPartition,
      Age age,
      boolean isTimed,
      Optional<Part> part,
      Set<String> eventIds,
      Set<String> causes) {}

  /** A batch's transaction. */
  record Part(UUID transaction, Outcome outcome) {}

  /** The state of a transaction at the time of the cut. */
  enum Outcome {
    COMMITTED_LONG_BEFORE,
    COMMITTED,
    COMMITTED_LATER,
    ABORTED,
    UNDECIDED,
    /** The logs show that it was decided long before, but the backup lacks the decision. */
    LOST
  }

  /**
   * The highest sequence numbers that the logs show as acknowledged.
   *
   * @param oldTo long before the cut
   * @param earlyTo at any time before the cut
   */
  record Logged(long oldTo, long earlyTo) {
    static final Logged NOTHING = new Logged(0, 0);

    static Logged of(long sequenceNr, Age age) {
      return new Logged(age == Age.OLD ? sequenceNr : 0, age == Age.LATE ? 0 : sequenceNr);
    }

    Logged plus(Logged other) {
      return new Logged(Math.max(oldTo, other.oldTo), Math.max(earlyTo, other.earlyTo));
    }
  }

  /** A snapshot of a persistent actor. */
  record Snapshot(long sequenceNr, Age age) {}

  long deletedTo() {
    return row.map(it -> it.owner().deletedTo()).orElse(0L);
  }

  /** The same stream, as if nothing had been appended after the cut. */
  FoundStream withoutLateAge() {
    List<Batch> earlier =
        batches.stream()
            .map(it ->
                new Batch(
                    it.first(),
                    it.last(),
                    it.epoch(),
                    it.isWhole(),
                    it.endsPartition(),
                    it.age() == Age.LATE ? Age.RECENT : it.age(),
                    it.isTimed(),
                    it.part(),
                    it.eventIds(),
                    it.causes()))
            .toList();
    return new FoundStream(id, row, earlier, logged, snapshots);
  }

  /** What the logs and the head in the row promise together. */
  Logged acknowledged() {
    return row.map(it -> logged.plus(Logged.of(it.owner().head(), it.taken()))).orElse(logged);
  }

  /** The batches without those that a takeover has cleared, or was about to. */
  List<Batch> validBatches() {
    List<Batch> valid = new ArrayList<>();
    for (Batch batch : batches) {
      boolean epochFalls = !valid.isEmpty() && batch.epoch() < valid.get(valid.size() - 1).epoch();
      if (!epochFalls && row.filter(it -> hasCleared(it.owner(), batch)).isEmpty()) {
        valid.add(batch);
      }
    }
    return valid;
  }

  /**
   * Whether the events after a version would begin a partition, and are missing. A deletion during
   * the backup leaves such a hole, if the backup has the earlier partition from before it.
   */
  boolean lacksPartitionAfter(long version) {
    return batches.stream().anyMatch(it -> it.last() == version && it.endsPartition())
        && batches.stream().noneMatch(it -> it.first() == version + 1);
  }

  private static boolean hasCleared(StreamOwnership owner, Batch batch) {
    return batch.first() > owner.settledTo()
        && batch.epoch() < owner.epoch()
        && !owner.hasEpoch(batch.epoch());
  }
}
