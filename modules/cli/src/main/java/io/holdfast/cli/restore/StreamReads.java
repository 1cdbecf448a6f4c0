// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.TupleValue;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.RawRows;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.restore.FoundStream.Batch;
import io.holdfast.cli.restore.FoundStream.Logged;
import io.holdfast.cli.restore.FoundStream.Outcome;
import io.holdfast.cli.restore.FoundStream.Part;
import io.holdfast.cli.restore.FoundStream.Snapshot;
import io.holdfast.internal.cassandra.events.ContentColumn;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.HeaderColumns;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.events.StreamsTable;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.eventstore.codec.MetadataJson;
import io.holdfast.internal.writerlog.LogSearch;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads what a backup has of single streams, and gives each part its age. Methods block. */
record StreamReads(Reads reads, Timeline timeline, LoadedTables tables) {
  static final String SCAN_STREAMS =
      Cql.selecting("writetime(deleted_to) AS changed", StreamsTable.SCAN);
  private static final String SELECT_STREAM =
      SCAN_STREAMS.replaceFirst("WHERE .*", "WHERE persistence_id = ?");

  /** If an event is this much older than its log says, one of the two clocks was wrong. */
  private static final Duration MAX_DELAY = Duration.ofMinutes(1);

  private static final int PARALLEL_READS = 100;

  /** A row of {@code events}, with its age. */
  record Event(
      StoredEvent stored,
      Age age,
      boolean isTimed,
      @Nullable String id,
      @Nullable String metadata) {}

  /** A row without a readable header counts as old, so it is left to the verification. */
  Event event(Row row) {
    StoredEvent stored = StoredEvent.of(row);
    UUID writer = stored.writer();
    if (writer == null) {
      return new Event(stored, Age.OLD, /* isTimed= */ false, null, null);
    }
    long ownMillis = Math.max(stored.epoch() / 1_000, HeaderColumns.read(row).timestampMillis());
    Age age = timeline.ofBatch(writer, stored.logPosition(), ownMillis);
    boolean looksOld = timeline.byWriter(writer, ownMillis + MAX_DELAY.toMillis()) != Age.LATE;
    boolean isTimed =
        stored.logPosition() > 0 && !(age == Age.LATE && looksOld && !stored.isFiller());
    return new Event(
        stored, age, isTimed, ContentColumn.EVENT_ID.text(row), ContentColumn.METADATA.text(row));
  }

  Optional<FoundStream.Row> row(Row row) {
    return StoredStream.of(row)
        .owner()
        .map(owner -> {
          Age created =
              requireNonNull(row.getSet("births", TupleValue.class)).stream()
                  .map(birth ->
                      timeline.byWriter(requireNonNull(birth.getUuid(0)), birth.getLong(1) / 1_000))
                  .min(Comparator.naturalOrder())
                  .orElse(Age.OLD);
          return new FoundStream.Row(
              owner,
              created,
              timeline.byWriter(owner.owner(), owner.epoch() / 1_000),
              timeline.of(row.getLong("changed") / 1_000),
              /* isCut= */ owner.epoch() == tables.createdMicros());
        });
  }

  Age ageOf(StoredSnapshot snapshot) {
    return timeline.of(requireNonNullElse(snapshot.savedAt(), Instant.EPOCH).toEpochMilli());
  }

  /** The outcomes of the rows' transactions. Cassandra's clock gives a commit its write time. */
  Map<StoredEvent, Outcome> outcomes(List<StoredEvent> parts) {
    RawRows rows = new RawRows(reads.keyspace());
    var select =
        new TableStatement(
            "SELECT committed, decided_at, writetime(committed) FROM %s.transactions WHERE transaction_id = ?");
    Map<StoredEvent, Outcome> outcomes = new HashMap<>();
    for (int from = 0; from < parts.size(); from += PARALLEL_READS) {
      reads
          .getAll(
              parts.subList(from, Math.min(parts.size(), from + PARALLEL_READS)),
              (keyspace, part) -> rows.scan(select, requireNonNull(part.transaction())).all())
          .forEach((part, found) ->
              outcomes.put(part, found.isEmpty() ? undecided(part) : outcome(found.get(0))));
    }
    return outcomes;
  }

  private Outcome outcome(Row decision) {
    if (!decision.getBoolean(0)) {
      return Outcome.ABORTED;
    }
    return switch (timeline.of(decision.getLong(2) / 1_000)) {
      case OLD -> Outcome.COMMITTED_LONG_BEFORE;
      case RECENT -> Outcome.COMMITTED;
      case LATE -> Outcome.COMMITTED_LATER;
    };
  }

  private Outcome undecided(StoredEvent part) {
    boolean wasDecided =
        reads.get(keyspace -> new LogSearch(keyspace.tails()).wasInDeletedRows(part.batch()));
    return wasDecided ? Outcome.LOST : Outcome.UNDECIDED;
  }

  /**
   * Reads a stream. Of its old batches, only the last one of each run is kept apart.
   *
   * @param seenTo the highest sequence number that a scan has met
   */
  FoundStream read(String id, Logged logged, long seenTo) {
    Optional<FoundStream.Row> row = new Cql(reads).one(SELECT_STREAM, id).flatMap(this::row);
    List<Snapshot> snapshots =
        reads.get(keyspace -> keyspace.readSnapshots(id)).stream()
            .map(snapshot -> new Snapshot(snapshot.sequenceNr(), ageOf(snapshot)))
            .toList();
    long deletedTo = row.map(it -> it.owner().deletedTo()).orElse(0L);
    long undeleted =
        deletedTo == 0 ? 0 : reads.get(keyspace -> keyspace.firstUndeleted(id, deletedTo));
    long knownTo =
        Math.max(
            Math.max(seenTo, logged.earlyTo()), row.map(it -> it.owner().settledTo()).orElse(0L));
    Partitions partitions = reads.keyspace().partitions();
    Batches batches = new Batches();
    for (long p = partitions.lowestOf(undeleted == 0 ? deletedTo + 1 : undeleted);
        p <= partitions.after(Math.max(knownTo, batches.lastSequenceNr()));
        p++) {
      reads.forEachPage(
          new Cql(reads).scan(EventsTable.SCAN_PARTITION.cql(), id, p, 0L, Long.MAX_VALUE),
          page -> page.forEach(it -> batches.add(event(it))));
    }
    return new FoundStream(id, row, batches.finish(), logged, snapshots);
  }

  /** The rows of a batch so far. */
  private static final class Run {
    final Set<String> ids = new HashSet<>();
    final Set<String> causes = new HashSet<>();
    long first;
    Event last;

    Run(Event event) {
      this.first = event.stored().sequenceNr();
      this.last = event;
    }
  }

  /** Groups a stream's rows. */
  private final class Batches {
    private final List<Run> runs = new ArrayList<>();

    long lastSequenceNr() {
      return runs.isEmpty() ? 0 : fromEnd(1).last.stored().sequenceNr();
    }

    private Run fromEnd(int count) {
      return runs.get(runs.size() - count);
    }

    void add(Event event) {
      StoredEvent row = event.stored();
      if (runs.isEmpty()
          || !adjoins(fromEnd(1), row.sequenceNr(), row.epoch())
          || fromEnd(1).last.stored().batchFirstSequenceNr() != row.batchFirstSequenceNr()) {
        if (event.age() == Age.OLD) {
          mergeLastTwo();
        }
        runs.add(new Run(event));
      }
      Run run = fromEnd(1);
      run.last = event;
      if (event.age() != Age.OLD && event.id() != null) {
        run.ids.add(event.id());
      }
      if (event.age() == Age.RECENT && row.isReadable()) {
        Optional.ofNullable(MetadataJson.read(event.metadata()).causationId())
            .ifPresent(run.causes::add);
      }
    }

    private boolean adjoins(Run run, long sequenceNr, long epoch) {
      return run.last.stored().sequenceNr() + 1 == sequenceNr && run.last.stored().epoch() == epoch;
    }

    /** An old batch follows them, so both stay. */
    private void mergeLastTwo() {
      if (runs.size() >= 2
          && adjoins(fromEnd(2), fromEnd(1).first, fromEnd(1).last.stored().epoch())) {
        Run earlier = runs.remove(runs.size() - 2);
        fromEnd(1).first = earlier.first;
      }
    }

    List<Batch> finish() {
      Map<StoredEvent, Outcome> outcomes =
          outcomes(
              runs.stream()
                  .map(run -> run.last.stored())
                  .filter(row -> row.transaction() != null)
                  .toList());
      return runs.stream()
          .map(run -> {
            StoredEvent row = run.last.stored();
            return new Batch(
                run.first,
                row.sequenceNr(),
                row.epoch(),
                /* isWhole= */ row.sequenceNr() == row.batchLastSequenceNr(),
                /* endsPartition= */ reads.keyspace().partitions().after(row.sequenceNr())
                    > row.partitionNr(),
                run.last.age(),
                run.last.isTimed(),
                Optional.ofNullable(outcomes.get(row))
                    .map(it -> new Part(requireNonNull(row.transaction()), it)),
                Set.copyOf(run.ids),
                Set.copyOf(run.causes));
          })
          .toList();
    }
  }
}
