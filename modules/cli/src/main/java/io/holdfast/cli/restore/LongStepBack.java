// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.cassandra.events.ContentColumn;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.cassandra.events.EventRows;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.eventstore.codec.MetadataJson;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Cuts a process manager whose progress log does not reach back to the time of the cut. Without a
 * position, the manager would decide its past again. So <b>its log stays whole,</b> and it resumes
 * after all events that it has ever passed. Of these, it must only get those again whose steps are
 * removed. Each step names its event as its cause, and these events are queued for a replay.
 *
 * <p>This misses an event that was parked at the cut, and was replayed after its process had ended.
 * Such a replay stores no step, and only the deleted part of the log has named the event. Guessing
 * is not safe: other events without a step are older than their function, or their process is
 * deleted. So the cut has a {@link #loss} if it reopens a process.
 *
 * <p>Methods block.
 */
record LongStepBack(Reads reads, PassRunner runner) {
  /** An event that stays, although its step goes. */
  record OwedInput(String manager, String streamId, long version) {}

  private static final int MAX_NAMED = 10;

  /** Empty unless the cut removes the end of one of the manager's processes. */
  Optional<String> loss(String manager, List<StreamCut> cuts) {
    List<StreamCut> processes =
        cuts.stream()
            .filter(it -> ManagerStreams.ofProcess(it.id()).equals(Optional.of(manager)))
            .toList();
    SortedSet<String> reopened = new ConcurrentSkipListSet<>();
    IntConsumer read =
        i ->
            new StoredRows(reads)
                .forEachRemoved(
                    processes.get(i),
                    row -> {
                      if (OverdueDeadlines.endsInputs(row)) {
                        reopened.add(processes.get(i).id());
                      }
                    });
    if (!processes.isEmpty()) {
      runner.run(new Pass("Later ends", processes.size(), read));
    }

    return Optional.of(reopened)
        .filter(it -> !it.isEmpty())
        .map(ids ->
            ("it no longer knows which events were parked then. A process misses such an event if it ended before"
                    + " the replay. Since then, %s ended, such as %s. Check these, or load a backup that was taken"
                    + " less than a day after that time")
                .formatted(ids.size(), String.join(", ", ids.stream().limit(MAX_NAMED).toList())));
  }

  /** The manager whose progress log this is, if the cut would leave a slice without a position. */
  Optional<String> managerWithoutPosition(StreamCut cut) {
    return ManagerStreams.ofProgressLog(cut.id())
        .filter(any -> cut.deletedTo() > 0 && !cut.removed().isEmpty() && lacksPosition(cut));
  }

  private boolean lacksPosition(StreamCut log) {
    BitSet covered = new BitSet();
    return new StoredRows(reads)
        .allPass(
            log.id(),
            log.deletedTo() + 1,
            log.head(),
            record -> {
              if (metadataOf(record).entries().get("slices") instanceof List<?> range) {
                covered.set(
                    ((Number) range.get(0)).intValue(), ((Number) range.get(1)).intValue() + 1);
              }
              return covered.cardinality() < FeedFilter.NUMBER_OF_SLICES;
            });
  }

  private static EventMetadata metadataOf(EventRow row) {
    return MetadataJson.read(
        row.content() instanceof StreamEvent event ? event.data().metadata() : null);
  }

  /** Scans the table {@code events}, unless these managers lose no step. */
  List<OwedInput> findOwedInputs(Set<String> managers, Map<String, StreamCut> cuts) {
    Map<String, Set<String>> managersByCause = findCauses(managers, List.copyOf(cuts.values()));
    if (managersByCause.isEmpty()) {
      return List.of();
    }
    Set<OwedInput> owed = ConcurrentHashMap.newKeySet();
    Consumer<Row> check =
        row -> {
          String id = requireNonNull(row.getString("persistence_id"));
          long version = EventRows.sequenceNr(row);
          String eventId = ContentColumn.EVENT_ID.text(row);
          StreamCut cut = cuts.get(id);
          if (eventId != null && (cut == null || !cut.removes(version))) {
            managersByCause.getOrDefault(eventId, Set.of()).stream()
                // The manager sets the open messages of its own processes again by itself.
                .filter(manager -> !ManagerStreams.ofProcess(id).equals(Optional.of(manager)))
                .forEach(manager -> owed.add(new OwedInput(manager, id, version)));
          }
        };
    runner.run(
        new Cql(reads)
            .overRanges(
                "Causes of later steps",
                EventsTable.SCAN_RANGE.cql(),
                page -> page.forEach(check)));
    return List.copyOf(owed);
  }

  private Map<String, Set<String>> findCauses(Set<String> managers, List<StreamCut> cuts) {
    Map<String, Set<String>> managersByCause = new ConcurrentHashMap<>();
    List<StreamCut> processes =
        cuts.stream()
            .filter(it -> ManagerStreams.ofProcess(it.id()).filter(managers::contains).isPresent())
            .toList();
    IntConsumer read =
        i -> {
          StreamCut process = processes.get(i);
          String manager = ManagerStreams.ofProcess(process.id()).orElseThrow();
          new StoredRows(reads)
              .forEachRemoved(
                  process,
                  step ->
                      Optional.ofNullable(metadataOf(step).causationId())
                          .map(cause ->
                              managersByCause.computeIfAbsent(
                                  cause, any -> ConcurrentHashMap.newKeySet()))
                          .ifPresent(all -> all.add(manager)));
        };
    if (!processes.isEmpty()) {
      runner.run(new Pass("Later steps", processes.size(), read));
    }
    return managersByCause;
  }

  /** A parked event without attempts is replayed as soon as its subscription has passed it. */
  void queue(List<OwedInput> inputs) {
    if (inputs.isEmpty()) {
      return;
    }
    try (LocalNode node = LocalNode.start(reads.keyspace())) {
      SubscriptionStore store = node.subscriptions();
      Map<String, Optional<ParkedRows>> byName = new ConcurrentHashMap<>();
      Function<String, Optional<ParkedRows>> find =
          name -> reads.get(any -> store.find(name)).map(it -> new ParkedRows(store, name, it));
      IntConsumer queueOne =
          i ->
              byName
                  .computeIfAbsent(ManagerStreams.subscriptionOf(inputs.get(i).manager()), find)
                  .ifPresent(rows -> queue(inputs.get(i), rows));
      runner.run(new Pass("Events to replay", inputs.size(), queueOne));
    }
  }

  private void queue(OwedInput input, ParkedRows rows) {
    ParkedEvent row =
        new ParkedEvent(
            /* instance= */ 0,
            input.streamId(),
            input.version(),
            FeedOffset.beginning(),
            /* attempts= */ 0,
            "is replayed, because a restore has removed its step",
            Instant.now(),
            Uuids.timeBased());
    if (reads.get(any -> rows.rowsOf(row)).isEmpty()) {
      reads.get(any -> rows.park(row));
    }
  }
}
