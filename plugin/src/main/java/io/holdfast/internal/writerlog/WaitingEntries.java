// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The queue from which a {@link CommitLog} fills its next row. <em>Adoptions</em>, a former owner's
 * batches that are logged again, have rows of their own and go first. Not thread-safe.
 */
final class WaitingEntries {
  private static final int MAX_ENTRIES = 1_000;

  private final List<Pending> entries = new ArrayList<>();
  private final List<Pending> adoptions = new ArrayList<>();

  /** How many of the first batches fit into a row; at least one. */
  static int fitting(List<LogEntry> batches) {
    return count(
        batches.stream().limit(MAX_ENTRIES).map(one -> new Pending(List.of(one))).toList());
  }

  void add(Pending batch) {
    entries.add(batch);
  }

  void addAdoption(Pending batches) {
    adoptions.add(batches);
  }

  void remove(Pending batch) {
    entries.remove(batch);
    adoptions.remove(batch);
  }

  boolean isEmpty() {
    return entries.isEmpty() && adoptions.isEmpty();
  }

  boolean hasAdoptions() {
    return !adoptions.isEmpty();
  }

  List<Pending> all() {
    return Stream.concat(entries.stream(), adoptions.stream()).toList();
  }

  List<Pending> take() {
    List<Pending> waiting = hasAdoptions() ? adoptions : entries;
    List<Pending> first = waiting.subList(0, count(waiting));
    List<Pending> taken = List.copyOf(first);
    first.clear();
    return taken;
  }

  /** As many batches as a row has room for, and at least one. */
  private static int count(List<Pending> waiting) {
    int count = 0;
    int entries = 0;
    long bytes = 0;
    for (Pending next : waiting) {
      entries += next.entries.size();
      bytes += next.bytes;
      if (count > 0 && (entries > MAX_ENTRIES || bytes > LogRow.MAX_BYTES)) {
        break;
      }
      count++;
    }
    return count;
  }

  /** The search in the tests compares states by this string. */
  @Override
  public String toString() {
    StringBuilder state = new StringBuilder();
    entries.forEach(
        one -> state.append(one.entries).append(one.fencePassed).append(one.awaitsRows));
    adoptions.forEach(one -> state.append(one.entries));
    return state.toString();
  }
}
