// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A stream as the cut leaves it.
 *
 * @param head its highest sequence number
 * @param snapshotsTo later snapshots are deleted
 * @param loss how the stream differs from what it was at the time, because the backup lacks that
 * @param doubts evidence that the time is too late, a clock is wrong, or the backup is incomplete
 */
record StreamCut(
    FoundStream found,
    long head,
    long deletedTo,
    @Nullable String properties,
    long snapshotsTo,
    Optional<String> loss,
    List<String> doubts) {

  String id() {
    return found.id();
  }

  boolean exists() {
    return head > 0 || properties != null;
  }

  /** The later batches, and any before a hole that a later deletion has left. */
  List<FoundStream.Batch> removed() {
    return found.batches().stream().filter(batch -> removes(batch.last())).toList();
  }

  boolean removes(long sequenceNr) {
    return sequenceNr > head || (sequenceNr <= deletedTo && sequenceNr > found.deletedTo());
  }

  /** Whether the feed must skip a log's entry, because its batch is not in the stream. */
  boolean voids(long first, long last, long epoch) {
    return last > head
        || (last > deletedTo
            && found.batches().stream()
                .anyMatch(it -> it.first() <= last && first <= it.last() && it.epoch() != epoch));
  }
}
