// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Reads;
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
 * Voids lost batches in the writer logs, so that readers of the feed skip them.
 *
 * <p>A backup of a running store may have the logs from a later moment than the events. After a
 * restore, a log then lists batches whose events do not exist.
 *
 * <p>A writer stores a <em>void</em> for a batch that it logged but did not acknowledge: {@link
 * LogRow#voided}. This repair adds the same void. Readers look for it in the row that
 * <em>settles</em> the batch's row, which is the first one whose {@link LogRow#settledTo} is above
 * that row's position. A row of adopted batches settles itself. If no row settles the batch's row,
 * no void is needed, because readers then ask the stream.
 *
 * <p>For example, entry 2 of row 7 is lost. Row 8 has {@code settledTo} 7, and row 9 has {@code
 * settledTo} 9. So row 9 gets the void {@code 7 → {2}}, and rows 7 and 8 stay as they are.
 *
 * <p>Invariant: a row only gains voids, so an interrupted repair can run again. No node may run
 * meanwhile, because a reader may already have taken these batches.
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
  public Deletion deletion(Reads reads) {
    return Deletion.NOTHING;
  }

  @Override
  public Optional<String> apply(WritingNode node) {
    Map<UUID, SortedMap<Long, Set<Integer>>> voidsByWriter = voidsByWriter();
    // Two changes of one repair may rewrite the same row.
    synchronized (VoidBatches.class) {
      voidsByWriter.forEach((writer, voids) -> write(node, writer, voids));
      voidsByWriter.forEach((writer, voids) -> verify(node, writer, voids));
    }
    return Optional.empty();
  }

  /** For each log, the indexes of the lost entries by the position of their row. */
  private Map<UUID, SortedMap<Long, Set<Integer>>> voidsByWriter() {
    Map<UUID, SortedMap<Long, Set<Integer>>> logs = new HashMap<>();
    for (LoggedBatch batch : lost) {
      logs.computeIfAbsent(batch.writer(), writer -> new TreeMap<>())
          .computeIfAbsent(batch.position(), position -> new TreeSet<>())
          .add(batch.index());
    }
    return logs;
  }

  private static void write(WritingNode node, UUID writer, SortedMap<Long, Set<Integer>> voids) {
    Consumer<LogRow> replace =
        row ->
            node.change(
                () -> node.storage().with(tables -> tables.commitLog().replace(writer, row)));
    forEachRowToWrite(node, writer, voids, replace);
  }

  /** Reads the rows again, because a tombstone or cell with a later write time may hide a void. */
  private static void verify(WritingNode node, UUID writer, SortedMap<Long, Set<Integer>> voids) {
    forEachRowToWrite(
        node,
        writer,
        voids,
        row -> {
          throw new HiddenChangeException(
              "row %s of the log of writer %s still does not void a lost batch"
                  .formatted(row.position(), writer));
        });
  }

  /** Reads the log in pages, and passes on each row that lacks voids, with these voids added. */
  private static void forEachRowToWrite(
      WritingNode node, UUID writer, SortedMap<Long, Set<Integer>> voids, Consumer<LogRow> action) {
    SortedMap<Long, Set<Integer>> unplaced = new TreeMap<>(voids);
    CassandraStorage storage = node.storage();
    long next = LogRow.FIRST_POSITION;
    while (!unplaced.isEmpty()) {
      // A void never belongs in a row before that of its batch.
      long from = Math.max(next, unplaced.firstKey());
      // change() also serves reads: it limits the rate, retries, and waits for the answer.
      List<LogRow> rows = node.change(() -> storage.readLog(writer, from));
      if (rows.isEmpty()) {
        return;
      }
      for (LogRow row : rows) {
        LogRow replaced = withVoids(row, takeVoidsFor(row, unplaced));
        if (!replaced.voided().equals(row.voided())) {
          action.accept(replaced);
        }
      }
      next = from + rows.size();
    }
  }

  /** Removes the voids that belong in this row from {@code unplaced}, and returns them. */
  private static Map<Long, Set<Integer>> takeVoidsFor(
      LogRow row, SortedMap<Long, Set<Integer>> unplaced) {
    SortedMap<Long, Set<Integer>> earlier = unplaced.headMap(row.settledTo());
    Map<Long, Set<Integer>> settled = new TreeMap<>(earlier);
    earlier.clear();
    boolean settlesItself = row.entries().isEmpty(); // Only such a row has adopted batches.
    Set<Integer> own = settlesItself ? unplaced.remove(row.position()) : null;
    if (own != null) {
      settled.put(row.position(), own);
    }
    return settled;
  }

  private static LogRow withVoids(LogRow row, Map<Long, Set<Integer>> more) {
    Map<Long, Set<Integer>> voided = new TreeMap<>(row.voided());
    more.forEach((position, entries) -> {
      Set<Integer> all = new TreeSet<>(entries);
      all.addAll(voided.getOrDefault(position, Set.of()));
      voided.put(position, all);
    });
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
