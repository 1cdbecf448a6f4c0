// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.cli.common.FoundCut;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.repair.RestoredRepair;
import io.holdfast.cli.repair.SavedEvents;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.fence.Owner;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.reserved.SettingsKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Carries out a {@link CutPlan}, in a locked store. It can be planned and run again after an
 * interruption: all streams get their new ends before any event goes, and {@link CutRule} accepts
 * such an end as it is.
 *
 * <p>A stream's new row looks like the claim of a writer that has died at once. Its epoch is the
 * time at which the tables were created, which is after all loaded rows, and before all new ones.
 * So the next owner makes a full claim, and trusts no seal from after the cut.
 */
record CutChanges(Reads reads, PassRunner runner, LoadedTables tables, CutPlan plan) {
  /** The entry of an unlisted writer is made this old, so that it does not seem to be running. */
  private static final Duration WRITER_AGE = Duration.ofHours(1);

  /**
   * Saves the events that go, if any. Those of persistent actors cannot be imported, and get a
   * second file.
   */
  List<Path> save(Path folder) {
    if (plan.removedEvents() == 0) {
      return List.of();
    }
    StoredRows rows = new StoredRows(reads);
    Map<String, StreamCut> actors = new TreeMap<>();
    Consumer<Consumer<EventRow>> ofStreams =
        file -> {
          for (StreamCut cut : plan.streams()) {
            rows.forEachRemoved(
                cut,
                event -> {
                  if (event.content() instanceof EventRow.ActorEvent) {
                    actors.put(cut.id(), cut);
                  } else {
                    file.accept(event);
                  }
                });
          }
        };
    Path first = SavedEvents.save(folder, "deleted-events-", ofStreams);
    Consumer<Consumer<EventRow>> ofActors =
        file -> actors.values().forEach(cut -> rows.forEachRemoved(cut, file));
    return actors.isEmpty()
        ? List.of(first)
        : List.of(first, SavedEvents.save(folder, "deleted-events-of-actors-", ofActors));
  }

  private Set<Long> partitionsToClear(StreamCut cut) {
    Partitions partitions = reads.keyspace().partitions();
    Set<Long> numbers = new TreeSet<>();
    for (FoundStream.Batch batch : cut.removed()) {
      LongStream.rangeClosed(partitions.lowestOf(batch.first()), partitions.highestOf(batch.last()))
          .forEach(numbers::add);
    }
    return numbers;
  }

  /** Blocks. */
  void apply(Consumer<String> progress) {
    forgetLaterCommit();
    // A later run would not find them, once the streams have their new ends.
    new LongStepBack(reads, runner).queue(plan.owedInputs());
    UUID owner = CassandraStorage.newWriterId();
    progress.accept("Ending the streams");
    forEachStream("Ends of streams", cut -> storeEnd(cut, owner));
    try (WritingNode node = WritingNode.startForRepair(reads)) {
      progress.accept("Taking the later events out of the feed");
      RestoredRepair.voidEntries(node, plan.voids());
      for (UUID writer : plan.unlisted()) {
        node.change(() -> node.writers().register(writer, Instant.now().minus(WRITER_AGE)));
      }
      progress.accept("Removing the later events");
      forEachStream("Later events", cut -> removeRest(cut, node));
    }
  }

  private void forEachStream(String title, Consumer<StreamCut> change) {
    runner.run(new Pass(title, plan.streams().size(), i -> change.accept(plan.streams().get(i))));
  }

  /** The backup may have the settings from after the store's first commit, but not that commit. */
  private void forgetLaterCommit() {
    if (plan.isKnownCommitLater()) {
      new Cql(reads).write("DELETE FROM %s.settings WHERE name = ?", SettingsKeys.KNOWN_COMMIT);
    }
  }

  /** A plain write is safe, because no conditional one has reached the new table yet. */
  private void storeEnd(StreamCut cut, UUID owner) {
    if (cut.found().row().filter(FoundStream.Row::isCut).isEmpty()) {
      long epoch = tables.createdMicros();
      StreamOwnership lost = StreamOwnership.createdBy(new Owner(owner, epoch));
      storeTruncation(cut, cut.found().row().map(FoundStream.Row::owner).orElse(lost), epoch);
      new Cql(reads)
          .write(
              "UPDATE %s.streams USING TIMESTAMP ? SET owner = ?, epoch = ?, head = ?, deleted_to = ?, properties = ? WHERE persistence_id = ?",
              epoch, owner, epoch, cut.head(), cut.deletedTo(), cut.properties(), cut.id());
    }
  }

  private void storeTruncation(StreamCut cut, StreamOwnership row, long writeTime) {
    long to = FoundCut.truncation(row, cut.deletedTo(), cut.head()).to();
    if (to > row.truncation().to()) {
      new Cql(reads)
          .write(
              "UPDATE %s.streams USING TIMESTAMP ? SET truncated_to = ? WHERE persistence_id = ?",
              writeTime, to, cut.id());
    }
  }

  private void removeRest(StreamCut cut, WritingNode node) {
    if (cut.found().snapshots().stream().anyMatch(it -> it.sequenceNr() > cut.snapshotsTo())) {
      var later = SnapshotCriteria.between(cut.snapshotsTo() + 1, Long.MAX_VALUE);
      node.change(() -> node.snapshots().delete(cut.id(), later));
    }
    if (cut.deletedTo() > 0) {
      // A claim would stop at the first empty partition, but a backup may have rows below that.
      node.change(
          () -> node.storage().deleteEvents(cut.id(), 0, cut.deletedTo(), tables.createdMicros()));
    }
    // Without a row, the stream's next epoch is by a node's clock alone, so hide no more than
    // needed.
    long writeTime =
        cut.exists()
            ? tables.createdMicros()
            : cut.removed().stream().mapToLong(FoundStream.Batch::epoch).max().orElse(0);
    Cql cql = new Cql(reads);
    for (long partition : partitionsToClear(cut)) {
      cql.write(
          "DELETE FROM %s.events USING TIMESTAMP ? WHERE persistence_id = ? AND partition_nr = ? AND seq_nr > ?",
          writeTime, cut.id(), partition, cut.head());
    }
    if (!cut.exists()) {
      cql.write(
          "DELETE FROM %s.streams USING TIMESTAMP ? WHERE persistence_id = ?",
          tables.createdMicros(), cut.id());
    }
  }
}
