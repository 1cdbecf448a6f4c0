// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The queue of batches that wait for a row of the writer log. It decides how many of them fit into
 * the next row. Not thread-safe.
 *
 * <p>Besides new batches it holds adoptions: batches of a stream's previous owner that are logged
 * again after a takeover. Adoptions get rows of their own, and go first.
 */
final class WaitingEntries {
  private static final int MAX_ENTRIES = 1_000;

  private final List<PendingBatch> newBatches = new ArrayList<>();
  private final List<PendingBatch> adoptions = new ArrayList<>();

  /** How many of the first batches fit into a row; at least one. */
  static int fitting(List<LogEntry> batches) {
    return countFitting(
        batches.stream().limit(MAX_ENTRIES).map(one -> new PendingBatch(List.of(one))).toList());
  }

  void add(PendingBatch batch) {
    newBatches.add(batch);
  }

  void addAdoption(PendingBatch batches) {
    adoptions.add(batches);
  }

  void remove(PendingBatch batch) {
    newBatches.remove(batch);
    adoptions.remove(batch);
  }

  boolean isEmpty() {
    return newBatches.isEmpty() && adoptions.isEmpty();
  }

  boolean hasAdoptions() {
    return !adoptions.isEmpty();
  }

  List<PendingBatch> all() {
    return Stream.concat(newBatches.stream(), adoptions.stream()).toList();
  }

  /** Removes and returns the content of the next row. */
  List<PendingBatch> take() {
    List<PendingBatch> waiting = hasAdoptions() ? adoptions : newBatches;
    List<PendingBatch> first = waiting.subList(0, countFitting(waiting));
    List<PendingBatch> taken = List.copyOf(first);
    first.clear();
    return taken;
  }

  private static int countFitting(List<PendingBatch> waiting) {
    int count = 0;
    int entries = 0;
    long bytes = 0;
    for (PendingBatch next : waiting) {
      entries += next.entries.size();
      bytes += next.bytes;
      if (count > 0 && (entries > MAX_ENTRIES || bytes > LogRow.MAX_BYTES)) {
        break;
      }
      count++;
    }
    return count;
  }

  /** The model-checking tests compare states by this string. */
  @Override
  public String toString() {
    StringBuilder state = new StringBuilder();
    newBatches.forEach(
        one -> state.append(one.entries).append(one.fencePassed).append(one.awaitsRows));
    adoptions.forEach(one -> state.append(one.entries));
    return state.toString();
  }
}
