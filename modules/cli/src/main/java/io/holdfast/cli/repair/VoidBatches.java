// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.verify.Finding;
import io.holdfast.cli.verify.LoggedBatch;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.writerlog.LogRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Marks batches that have no rows as not acknowledged in the writer logs, so that readers of the
 * feed pass over them. A backup of a running store may have the logs from a later moment than the
 * events. Only for a time in which no node runs: a reader may have taken these batches.
 *
 * @param lost at least one
 */
record VoidBatches(List<Finding> findings, Set<LoggedBatch> lost) implements Mend {
  @Override
  public String change() {
    return "mark %s in the writer logs as not acknowledged"
        .formatted(Plural.of(lost.size(), "batch", "batches"));
  }

  @Override
  public Optional<String> apply(WritingNode node) {
    // Two changes of one repair may rewrite the same row.
    synchronized (VoidBatches.class) {
      mark(node);
    }
    return Optional.empty();
  }

  private void mark(WritingNode node) {
    Map<UUID, SortedMap<Long, Set<Integer>>> logs = new HashMap<>();
    for (LoggedBatch batch : lost) {
      logs.computeIfAbsent(batch.writer(), writer -> new TreeMap<>())
          .computeIfAbsent(batch.position(), position -> new TreeSet<>())
          .add(batch.index());
    }
    logs.forEach(
        (writer, voided) ->
            forEachChange(
                node,
                writer,
                voided,
                row ->
                    node.change(
                        () ->
                            node.storage()
                                .with(tables -> tables.commitLog().replace(writer, row)))));
    logs.forEach(
        (writer, voided) ->
            forEachChange(
                node,
                writer,
                voided,
                row -> {
                  throw new HiddenChangeException(
                      "row %s of the log of writer %s still lacks a mark"
                          .formatted(row.position(), writer));
                }));
  }

  /**
   * Passes on the rows that must change. Each entry belongs in the row that settles its row. A row
   * of adopted batches settles itself. If there is no such row, readers ask the streams.
   *
   * @param voided the indexes of the entries, by the position of their row
   */
  private static void forEachChange(
      WritingNode node,
      UUID writer,
      SortedMap<Long, Set<Integer>> voided,
      Consumer<LogRow> action) {
    SortedMap<Long, Set<Integer>> left = new TreeMap<>(voided);
    CassandraStorage storage = node.storage();
    long next = LogRow.FIRST_POSITION;
    while (!left.isEmpty()) {
      long from = Math.max(next, left.firstKey());
      List<LogRow> rows = node.change(() -> storage.readLog(writer, from));
      if (rows.isEmpty()) {
        return;
      }
      for (LogRow row : rows) {
        LogRow replaced = withVoided(row, takeSettled(row, left));
        if (!replaced.voided().equals(row.voided())) {
          action.accept(replaced);
        }
      }
      next = from + rows.size();
    }
  }

  private static Map<Long, Set<Integer>> takeSettled(
      LogRow row, SortedMap<Long, Set<Integer>> left) {
    SortedMap<Long, Set<Integer>> earlier = left.headMap(row.settledTo());
    Map<Long, Set<Integer>> settled = new TreeMap<>(earlier);
    earlier.clear();
    Set<Integer> own = row.entries().isEmpty() ? left.remove(row.position()) : null;
    if (own != null) {
      settled.put(row.position(), own);
    }
    return settled;
  }

  private static LogRow withVoided(LogRow row, Map<Long, Set<Integer>> more) {
    Map<Long, Set<Integer>> voided = new TreeMap<>(row.voided());
    more.forEach(
        (position, entries) ->
            voided.merge(
                position,
                entries,
                (before, added) -> {
                  Set<Integer> all = new TreeSet<>(before);
                  all.addAll(added);
                  return all;
                }));
    return new LogRow(
        row.position(),
        row.entries(),
        row.settledTo(),
        voided,
        row.after(),
        row.adopted(),
        row.deletableTo(),
        row.loggedAt());
  }
}
