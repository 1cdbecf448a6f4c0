// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.cli.verify.LoggedBatch;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;

/**
 * The changes that bring a loaded backup to one time.
 *
 * @param streams those that were used near or after that time
 * @param voids the entries that the feed must skip
 * @param unlisted the writers whose logs the backup has, but not their entries in the list
 * @param owedInputs the events that managers must get again, and cannot find themselves
 * @param isKnownCommitLater whether the commit that {@code settings} names may be after that time
 * @param losses by stream or durable state, how it differs from what it was at that time
 * @param doubts the reasons to refuse the cut
 */
record CutPlan(
    List<StreamCut> streams,
    Set<LoggedBatch> voids,
    Set<UUID> unlisted,
    List<LongStepBack.OwedInput> owedInputs,
    boolean isKnownCommitLater,
    SortedMap<String, String> losses,
    List<String> doubts) {

  long removedEvents() {
    return streams.stream()
        .flatMap(stream -> stream.removed().stream())
        .mapToLong(batch -> batch.last() - batch.first() + 1)
        .sum();
  }

  long shortenedStreams() {
    return streams.stream().filter(stream -> !stream.removed().isEmpty()).count();
  }
}
