// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.restore.FoundStream.Logged;
import io.holdfast.cli.restore.FoundStream.Outcome;
import io.holdfast.cli.verify.KeyFilter;
import io.holdfast.cli.verify.LoggedBatch;
import io.holdfast.cli.verify.VerifyOptions;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.cassandra.states.DurableStatesTable;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.reserved.SettingsKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Plans a cut, and changes nothing. It scans each table once and the logs twice, to find the
 * <em>suspects</em>: the streams of which any table has something that is not old, or lacks
 * something. Only these take memory. To be used once.
 */
final class BackupScan {
  private static final String SCAN_STATES =
      Cql.selecting("writetime(revision) AS written", DurableStatesTable.SCAN);

  private final Reads reads;
  private final PassRunner runner;
  private final LoadedTables tables;
  private final Timeline timeline;
  private final BackupLogs logs;
  private final StreamReads streams;
  private final KeyFilter stored = new KeyFilter(VerifyOptions.filterBytes());

  /** For each suspect, the highest sequence number that a scan has met. */
  private final Map<String, Long> suspects = new ConcurrentHashMap<>();

  private final Map<String, Logged> logged = new ConcurrentHashMap<>();
  private final Queue<LoggedBatch> entries = new ConcurrentLinkedQueue<>();
  private final SortedMap<String, String> losses = new ConcurrentSkipListMap<>();
  private volatile boolean hasEvents;

  BackupScan(Reads reads, PassRunner runner, LoadedTables tables, Instant cut) {
    this.reads = reads;
    this.runner = runner;
    this.tables = tables;
    this.timeline = new Timeline(cut);
    this.logs = new BackupLogs(reads, timeline);
    this.streams = new StreamReads(reads, timeline, tables);
  }

  /**
   * Blocks.
   *
   * @throws IllegalArgumentException if the keyspace is not a backup that nobody has used
   */
  CutPlan plan() {
    tables.requireLoaded(timeline.cut().toEpochMilli() * 1_000, "the given time");
    List<WriterClock> clocks = WriterClock.readAll(reads);
    for (WriterClock clock : clocks) {
      if (clock.hasHeartbeat()) {
        tables.requireLoaded(clock.seenMicros(), "writer " + clock.writer().entry().number());
      }
      timeline.addClock(clock.id(), clock.correctionMillis());
      logs.add(clock.id());
    }
    logs.readTimes(runner);
    scanTables();
    logs.readTimes(runner);
    runner.run(logs.entries(this::checkEntries));
    LongStepBack longStep = new LongStepBack(reads, runner);
    Set<String> managers = new TreeSet<>();
    List<StreamCut> cuts = new ArrayList<>();
    for (StreamCut cut : CutRule.apply(readSuspects(), timeline.cut())) {
      Optional<String> manager = longStep.managerWithoutPosition(cut);
      manager.ifPresent(managers::add);
      cuts.addAll(
          manager.isEmpty()
              ? List.of(cut)
              : CutRule.apply(List.of(cut.found().withoutLateAge()), timeline.cut()));
    }

    List<String> doubts = new ArrayList<>();
    clocks.forEach(clock -> clock.doubt(timeline).ifPresent(doubts::add));
    WriterClock.doubtAboutEnd(clocks, timeline.cut()).ifPresent(doubts::add);
    doubtsAboutTables(doubts);
    Map<String, StreamCut> byId = new HashMap<>();
    for (StreamCut cut : cuts) {
      byId.put(cut.id(), cut);
      cut.doubts().stream()
          .limit(1)
          .forEach(it -> doubts.add("stream '%s': %s".formatted(cut.id(), it)));
      // A doubt reaches the result only if the operator has forced the cut.
      cut.loss()
          .or(() -> cut.doubts().stream().findFirst())
          .ifPresent(loss -> losses.put(cut.id(), loss));
    }
    for (String manager : managers) {
      longStep
          .loss(manager, cuts)
          .ifPresent(loss -> losses.put(ManagerStreams.progressLogOf(manager), loss));
    }
    Set<LoggedBatch> voids = new HashSet<>(entries);
    voids.removeIf(it ->
        !requireNonNull(byId.get(it.persistenceId()))
            .voids(it.firstSequenceNr(), it.lastSequenceNr(), it.epoch()));
    Set<UUID> unlisted = logs.writers();
    clocks.forEach(clock -> unlisted.remove(clock.id()));
    return new CutPlan(
        cuts,
        voids,
        unlisted,
        longStep.findOwedInputs(managers, byId),
        isKnownCommitLater(),
        losses,
        doubts);
  }

  private void scanTables() {
    Cql cql = new Cql(reads);
    runner.run(
        cql.overRanges(
            "Streams", StreamReads.SCAN_STREAMS, page -> page.forEach(this::checkStream)));
    runner.run(cql.overRanges("Events", EventsTable.SCAN_RANGE.cql(), this::checkEvents));
    runner.run(
        Pass.overRanges(
            "Snapshots",
            reads,
            reads.keyspace()::scanLatestSnapshots,
            range -> reads.forEachPage(range, page -> page.forEach(this::checkSnapshot))));
    runner.run(
        cql.overRanges("Durable states", SCAN_STATES, page -> page.forEach(this::checkState)));
  }

  private void suspect(String id, long sequenceNr) {
    suspects.merge(id, sequenceNr, Math::max);
  }

  private void checkStream(Row found) {
    String id = requireNonNull(found.getString("persistence_id"));
    streams
        .row(found)
        .filter(row -> row.taken() != Age.OLD || row.changed() != Age.OLD)
        .ifPresent(row -> {
          long changedMicros = Math.max(row.owner().epoch(), found.getLong("changed"));
          tables.requireLoaded(changedMicros, "a change of stream '%s'".formatted(id));
          suspect(id, 0);
        });
  }

  /** A part that another batch follows was committed before that one was sent. */
  private void checkEvents(List<Row> page) {
    hasEvents = true;
    Map<String, StoredEvent> lastRows = new HashMap<>();
    for (Row found : page) {
      StreamReads.Event event = streams.event(found);
      StoredEvent row = event.stored();
      if (row.writer() != null && row.logPosition() > 0) {
        logs.add(row.writer());
      }
      if (row.sequenceNr() == row.batchLastSequenceNr()) {
        stored.add(KeyFilter.batch(row.persistenceId(), row.batchFirstSequenceNr(), row.epoch()));
      }
      if (event.age() != Age.OLD) {
        tables.requireLoaded(row.epoch(), "an event of stream '%s'".formatted(row.persistenceId()));
        suspect(row.persistenceId(), row.sequenceNr());
      }
      lastRows.merge(
          row.persistenceId(),
          row,
          (one, other) -> one.sequenceNr() > other.sequenceNr() ? one : other);
    }
    streams
        .outcomes(lastRows.values().stream().filter(row -> row.transaction() != null).toList())
        .forEach((part, outcome) -> {
          if (outcome != Outcome.COMMITTED_LONG_BEFORE) {
            suspect(part.persistenceId(), part.sequenceNr());
          }
        });
  }

  private void checkSnapshot(StoredSnapshot snapshot) {
    if (streams.ageOf(snapshot) != Age.OLD) {
      suspect(snapshot.persistenceId(), snapshot.sequenceNr());
    }
  }

  /** A durable state has no history to go back in. */
  private void checkState(Row state) {
    String id = requireNonNull(state.getString("persistence_id"));
    long writtenMicros = state.getLong("written");
    tables.requireLoaded(writtenMicros, "the durable state '%s'".formatted(id));
    if (timeline.of(writtenMicros / 1_000) == Age.LATE) {
      losses.put(
          id, "this durable state was stored after that time, and only its last revision is kept");
    }
  }

  private void checkEntries(List<LoggedBatch> row) {
    List<LoggedBatch> lacking = new ArrayList<>();
    for (LoggedBatch entry : row) {
      if (ageOf(entry) != Age.OLD) {
        suspect(entry);
      } else if (!stored.mayHave(
          KeyFilter.batch(entry.persistenceId(), entry.firstSequenceNr(), entry.epoch()))) {
        lacking.add(entry);
      }
    }
    if (!lacking.isEmpty()) {
      Map<String, StreamOwnership> owners =
          reads.owners(lacking.stream().map(LoggedBatch::persistenceId).distinct().toList());
      for (LoggedBatch entry : lacking) {
        StreamOwnership owner = owners.get(entry.persistenceId());
        if (owner == null || owner.deletedTo() < entry.lastSequenceNr()) {
          suspect(entry);
        }
      }
    }
    for (LoggedBatch entry : row) {
      if (suspects.containsKey(entry.persistenceId())) {
        logged.merge(
            entry.persistenceId(), Logged.of(entry.lastSequenceNr(), ageOf(entry)), Logged::plus);
      }
    }
  }

  private Age ageOf(LoggedBatch entry) {
    return timeline.ofAcknowledgement(entry.writer(), entry.position());
  }

  private void suspect(LoggedBatch entry) {
    suspect(entry.persistenceId(), entry.lastSequenceNr());
    entries.add(entry);
  }

  private List<FoundStream> readSuspects() {
    List<String> ids = suspects.keySet().stream().sorted().toList();
    FoundStream[] found = new FoundStream[ids.size()];
    runner.run(
        new Pass(
            "Latest streams",
            ids.size(),
            i -> {
              String id = ids.get(i);
              found[i] =
                  streams.read(
                      id, logged.getOrDefault(id, Logged.NOTHING), suspects.getOrDefault(id, 0L));
            }));
    return List.of(found);
  }

  private boolean isKnownCommitLater() {
    return timeline.of(tables.settingWrittenAt(SettingsKeys.KNOWN_COMMIT) / 1_000) != Age.OLD;
  }

  private void doubtsAboutTables(List<String> doubts) {
    if (!hasEvents && logged.values().stream().anyMatch(it -> it.earlyTo() > 0)) {
      doubts.add("the table events is empty");
    }
    if (!isKnownCommitLater()) {
      reads
          .get(keyspace -> keyspace.knownCommit().findMissing())
          .ifPresent(lost -> doubts.add("the table transactions lacks the commit of " + lost));
    }
    if (timeline.of(tables.settingWrittenAt(Schema.PARTITION_SIZE) / 1_000) == Age.LATE) {
      doubts.add(
          "the store did not exist yet at that time. If `schema migrate` or a node ran before the"
              + " load, begin anew with `holdfast prepare-restore`");
    }
  }
}
