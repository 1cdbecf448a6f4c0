// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.ShownOwner;
import io.holdfast.cli.common.WriterState;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.verify.Finding;
import io.holdfast.cli.verify.FindingKind;
import io.holdfast.cli.verify.LoggedBatch;
import io.holdfast.cli.verify.Report;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.StoredBatch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Decides which findings are mended, and how. All others are left, with the reason if it is not in
 * the finding's remedy. Changes nothing. To be used once.
 *
 * <p>{@link #plan} groups the findings by their remedy, and by stream. A method for each remedy
 * then checks whether it is safe, and either adds a {@link Mend} or leaves the findings.
 *
 * <p>The options of {@link RepairCommand} decide how much may be done:
 *
 * <ul>
 *   <li>While nodes run, only changes that lose nothing. For example, a takeover of a stream
 *       removes the <em>leftovers</em> of a crash, such as rows of deleted events.
 *   <li>{@code --stopped} also deletes unusable snapshots, and an earlier owner's events that have
 *       come back. With the operator's {@link Consent}, it gives up lost data.
 *   <li>{@code --restored} also accepts that a backup has its tables from different moments. If the
 *       events end at 7 and the stream's row says 9, the stream is <em>unfit</em>, and {@link
 *       FitStream} corrects the row. If a writer log lists 8–9, that batch is <em>lost</em>, and
 *       {@link VoidBatches} makes the feed skip it.
 * </ul>
 *
 * <p>A stream's <em>row</em> is its {@link StreamOwnership}. The <em>head</em> in it is the
 * stream's highest sequence number when the present owner took over.
 */
final class Planner {
  /**
   * The changes that mend some of the findings, and the other findings.
   *
   * @param left have the reason as a remark
   */
  record Plan(List<Mend> mends, List<Finding> left) {}

  /** Damage that forbids takeovers, because they read logs and may add a writer to the list. */
  private static final Set<FindingKind> DAMAGED_LOGS =
      EnumSet.of(
          FindingKind.MISSING_LOG_ROWS, FindingKind.MISSING_WRITER, FindingKind.UNLISTED_WRITER);

  private static final Set<FindingKind> UNUSABLE_SNAPSHOTS =
      EnumSet.of(
          FindingKind.SNAPSHOT_BEYOND_STREAM,
          FindingKind.MISSING_CHUNKS,
          FindingKind.CHANGED_SNAPSHOT);

  private final Reads reads;
  private final Report report;
  private final boolean stopped;
  private final boolean restored;
  private final Consent consent;
  private final ShownOwner.Writers writers;

  /** The kinds of damage, by the findings' <em>subject</em>: a stream, writer or subscription. */
  private final Map<String, Set<FindingKind>> damage = new HashMap<>();

  private final boolean logsAreDamaged;

  /** The streams of which the writer logs know batches that have no rows. */
  private final Set<String> lostStreams;

  /** Whether the writer logs may have more such batches than the report. */
  private final boolean hasMoreLost;

  /**
   * The streams whose lost batches {@link #planVoiding} leaves alone: those with a gap between
   * their events, and those that {@code --give-up-events} names.
   */
  private final Set<String> notToVoid = new HashSet<>();

  // The findings by their remedy. The maps group them by stream.
  private final Map<String, List<Finding>> leftovers = new LinkedHashMap<>();
  private final Map<String, List<Finding>> unfit = new LinkedHashMap<>();
  private final Map<String, List<Finding>> badSnapshots = new LinkedHashMap<>();
  private final Map<String, List<Finding>> givenUp = new LinkedHashMap<>();
  private final List<Finding> silentWriters = new ArrayList<>();
  private final List<Finding> writerListFaults = new ArrayList<>();
  private final List<Finding> logGaps = new ArrayList<>();
  private final List<Finding> staleCopies = new ArrayList<>();

  private final List<Mend> mends = new ArrayList<>();
  private final List<Finding> left = new ArrayList<>();

  /**
   * @param stopped whether no node runs
   * @param restored whether the tables may be from different moments, and nothing else has what is
   *     missing
   */
  Planner(Reads reads, Report report, boolean stopped, boolean restored, Consent consent) {
    this.reads = reads;
    this.report = report;
    this.stopped = stopped;
    this.restored = restored;
    this.consent = consent;
    this.writers = ShownOwner.Writers.read(reads);
    for (Finding finding : report.findings()) {
      if (mayForbidMends(finding.kind())) {
        damage
            .computeIfAbsent(finding.subject(), subject -> EnumSet.noneOf(FindingKind.class))
            .add(finding.kind());
      }
    }
    this.logsAreDamaged =
        damage.values().stream().flatMap(Set::stream).anyMatch(kind -> damagesLogs(kind, restored));
    this.lostStreams =
        report.lost().stream().map(LoggedBatch::persistenceId).collect(Collectors.toSet());
    this.hasMoreLost = report.lost().size() >= Report.MOST_LOST;
  }

  /**
   * Two kinds of damage say nothing about the stream with their id: a durable state is independent
   * of it, and copies of its events are only a cache.
   */
  private static boolean mayForbidMends(FindingKind kind) {
    return kind.isDamage() && kind != FindingKind.CHANGED_STATE && kind != FindingKind.STALE_COPIES;
  }

  /** In a backup, a log may end earlier than the events. */
  private static boolean damagesLogs(FindingKind kind, boolean restored) {
    boolean isExpectedInBackup = restored && kind == FindingKind.MISSING_LOG_ROWS;
    return DAMAGED_LOGS.contains(kind) && !isExpectedInBackup;
  }

  Plan plan() {
    if (report.endedEarly() && !restored) {
      leave(report.findings(), "not mended, since the keyspace has so much damage");
      return new Plan(mends, left);
    }
    if (restored) {
      // Empties the caches of events, which the backup may have from a later moment.
      mends.addAll(EmptyTable.plan(reads));
    }
    report.findings().forEach(this::groupByRemedy);
    if (!staleCopies.isEmpty()) {
      mends.add(new RemoveCopies(staleCopies));
    }
    givenUp.forEach(this::planGivingUp);
    badSnapshots.forEach(this::planSnapshotDeletion);
    leftovers.forEach(this::planTakeover);
    planWriterEntry(writerListFaults);
    if (restored) {
      logGaps.forEach(gap -> mends.add(new FillLog(List.of(gap))));
      unfit.forEach(this::planFitting);
      // After planGivingUp and planFitting, which fill notToVoid.
      planVoiding();
      planEndOfAllLogs();
    } else {
      silentWriters.forEach(this::planEndOfSilentLog);
    }
    return new Plan(mends, left);
  }

  /** Adds a finding to its group. A finding that needs no group is planned, or left, at once. */
  private void groupByRemedy(Finding finding) {
    if (consent.events().contains(finding.subject())
        && GiveUpEvents.LOSSES.contains(finding.kind())) {
      addByStream(givenUp, finding);
      return;
    }
    switch (finding.kind()) {
      case UNDELETED_EVENTS, UNCLEARED_EVENTS, UNADOPTED_BATCH -> addByStream(leftovers, finding);
      case MISSING_WRITER, UNLISTED_WRITER -> writerListFaults.add(finding);
      case STALE_COPIES -> staleCopies.add(finding);
      case SILENT_WRITER -> silentWriters.add(finding);
      case ORPHANED_CHUNKS -> mends.add(new DeleteChunks(List.of(finding)));
      case SNAPSHOT_BEYOND_STREAM, MISSING_CHUNKS, CHANGED_SNAPSHOT ->
          addByStream(badSnapshots, finding);
      case MISSING_COMMIT -> planCommit(finding);
      case LOST_TRANSACTIONS -> planKnownCommit(finding);
      case EPOCHS_OUT_OF_ORDER -> planClearing(finding);
      case MISSING_EVENTS, PARTIAL_BATCH, FOREIGN_EPOCH, UNKNOWN_STREAM -> {
        if (restored) {
          addByStream(unfit, finding);
        } else {
          left.add(finding);
        }
      }
      case MISSING_LOG_ROWS -> {
        if (restored) {
          logGaps.add(finding);
        } else {
          left.add(finding);
        }
      }
      default -> left.add(finding);
    }
  }

  private static void addByStream(Map<String, List<Finding>> group, Finding finding) {
    group.computeIfAbsent(finding.subject(), id -> new ArrayList<>()).add(finding);
  }

  private void leave(List<Finding> findings, String reason) {
    findings.forEach(finding -> leave(finding, reason));
  }

  private void leave(Finding finding, String reason) {
    left.add(finding.with(reason));
  }

  private boolean hasDamageBesides(String subject, Set<FindingKind> except) {
    return !except.containsAll(damage.getOrDefault(subject, Set.of()));
  }

  private void planCommit(Finding finding) {
    reads
        .get(keyspace -> keyspace.tails().readBatch(finding.subject(), finding.last()))
        .map(StoredBatch::transaction)
        .ifPresentOrElse(
            transaction -> mends.add(new StoreCommit(List.of(finding), transaction)),
            () -> leave(finding, "not mended, since the stream has changed"));
  }

  private void planKnownCommit(Finding finding) {
    reads
        .get(keyspace -> keyspace.knownCommit().findMissing())
        .ifPresent(transaction -> mends.add(new StoreCommit(List.of(finding), transaction)));
  }

  /** Accepts the loss of a stream's events, as the operator has asked with an option. */
  private void planGivingUp(String persistenceId, List<Finding> findings) {
    notToVoid.add(persistenceId);
    Optional<StreamOwnership> row = reads.owner(persistenceId);
    Set<FindingKind> expected = EnumSet.copyOf(UNUSABLE_SNAPSHOTS);
    expected.addAll(GiveUpEvents.LOSSES);
    if (row.isEmpty() || logsAreDamaged || hasDamageBesides(persistenceId, expected)) {
      leave(findings, "not given up, since the stream or the writer logs have other damage");
    } else {
      String reason =
          "not given up, since the stream goes on after lost events; restore them, or truncate it";
      GiveUpEvents.plan(reads, report, findings, row.get())
          .ifPresentOrElse(mends::add, () -> leave(findings, reason));
    }
  }

  /** Leaves damaged streams alone: a take-over could fail, or reuse the versions of lost events. */
  private void planTakeover(String persistenceId, List<Finding> findings) {
    Optional<StreamOwnership> found = reads.owner(persistenceId);
    // In a backup, a log may end earlier than the events, and so lack their batches.
    Set<FindingKind> expected = restored ? Set.of(FindingKind.UNLOGGED_BATCH) : Set.of();
    if (logsAreDamaged) {
      leave(findings, "not mended before the writer logs are");
    } else if (hasDamageBesides(persistenceId, expected)) {
      leave(findings, "not mended, since the stream is damaged");
    } else if (found.isEmpty()) {
      leave(findings, "not mended, since the stream has changed");
    } else {
      ShownOwner owner = writers.owner(found.get().owner(), found.get().epoch());
      if (isRunning(owner.writer())) {
        leave(findings, "left to its owner, %s, which is running".formatted(owner.name()));
      } else {
        mends.add(new TakeOver(findings, found.get(), owner));
      }
    }
  }

  private boolean isRunning(UUID writer) {
    WriterRow row = writers.byId().get(writer);
    return !stopped
        && row != null
        && WriterState.of(row.entry(), Instant.now()) == WriterState.WRITING;
  }

  /**
   * Decides whether the row of a stream in a backup must change.
   *
   * <ul>
   *   <li>If events are missing in the middle, the stream is left.
   *   <li>If the row contradicts the events, a {@link FitStream} corrects it.
   *   <li>Otherwise, if a log lists the missing events, {@link #planVoiding} is enough.
   *   <li>If no log lists them, the row is corrected after all. But the report has only a limited
   *       number of lost batches. If it is full, only the next repair can tell.
   * </ul>
   */
  private void planFitting(String persistenceId, List<Finding> findings) {
    Optional<StreamOwnership> found = reads.owner(persistenceId);
    long deletedTo = found.map(StreamOwnership::deletedTo).orElse(0L);
    if (findings.stream().anyMatch(one -> goesOnAfter(one, deletedTo))) {
      notToVoid.add(persistenceId);
      leave(findings, "not mended, since the stream goes on after missing events");
      return;
    }
    if (damage.getOrDefault(persistenceId, Set.of()).contains(FindingKind.MISSING_COMMIT)) {
      leave(findings, "left for the next repair, since a commit is missing");
    } else if (!fitsEvents(found, findings)) {
      mends.add(new FitStream(findings, found));
    } else if (!lostStreams.contains(persistenceId)) {
      if (found.isPresent() && !hasMoreLost) {
        mends.add(new FitStream(findings, found));
      } else {
        leave(findings, "left for the next repair, since so many events are missing");
      }
    }
  }

  /**
   * A row promises the events up to its head, and the first one after its deletion. It fits if only
   * later events are missing.
   */
  private static boolean fitsEvents(Optional<StreamOwnership> found, List<Finding> findings) {
    long promisedTo = found.map(row -> Math.max(row.head(), row.deletedTo() + 1)).orElse(0L);
    return findings.stream()
        .allMatch(one -> one.kind() == FindingKind.MISSING_EVENTS && one.first() > promisedTo);
  }

  /** Whether the missing events are neither the first nor the last ones. */
  private boolean goesOnAfter(Finding finding, long deletedTo) {
    long next = finding.last() + 1;
    return finding.kind() == FindingKind.MISSING_EVENTS
        && finding.first() > deletedTo + 1
        && !readFirstOfBatch(finding.subject(), next).isEmpty();
  }

  /** Reads a row in the partition that a batch has if it begins with that row. */
  private List<StoredEvent> readFirstOfBatch(String id, long first) {
    long partitionNr = reads.keyspace().partitions().after(first - 1);
    return reads.get(keyspace -> keyspace.scanEvents(id, partitionNr, first, first).all());
  }

  private void planVoiding() {
    List<Finding> lost =
        ofKind(FindingKind.MISSING_EVENTS, report.findings()).stream()
            .filter(finding -> lostStreams.contains(finding.subject()))
            .filter(finding -> !notToVoid.contains(finding.subject()))
            .toList();
    if (!lost.isEmpty()) {
      Set<LoggedBatch> batches =
          report.lost().stream()
              .filter(batch -> !notToVoid.contains(batch.persistenceId()))
              .collect(Collectors.toSet());
      mends.add(new VoidBatches(lost, batches));
      if (hasMoreLost) {
        leave(lost, "perhaps not all are marked; run the repair again");
      }
    }
  }

  /**
   * Ends the logs of all writers. Otherwise, readers would wait for days for rows that the backup
   * does not have.
   */
  private void planEndOfAllLogs() {
    for (WriterRow row : writers.byId().values()) {
      if (row.entry().end().isEmpty()) {
        String id = row.entry().id().toString();
        Finding silent =
            new Finding(
                FindingKind.SILENT_WRITER, id, /* first= */ 0, /* last= */ 0, /* detail= */ "");
        mends.add(new EndLog(List.of(silent), row.entry()));
      }
    }
  }

  private void planEndOfSilentLog(Finding finding) {
    WriterRow row = writers.byId().get(UUID.fromString(finding.subject()));
    if (damage.containsKey(finding.subject())) {
      leave(finding, "not mended, since its log lacks rows");
    } else if (row == null || row.entry().end().isPresent()) {
      leave(finding, "not mended, since a node has just done it");
    } else {
      mends.add(new EndLog(List.of(finding), row.entry()));
    }
  }

  /**
   * Puts a writer back on the numbered list of writers. Its number is certain only if exactly one
   * number and one writer are missing.
   */
  private void planWriterEntry(List<Finding> findings) {
    List<Finding> gaps = ofKind(FindingKind.MISSING_WRITER, findings);
    List<Finding> unlisted = ofKind(FindingKind.UNLISTED_WRITER, findings);
    if (gaps.size() == 1 && gaps.get(0).first() == gaps.get(0).last() && unlisted.size() == 1) {
      mends.add(
          new ListWriter(
              findings, UUID.fromString(unlisted.get(0).subject()), gaps.get(0).first()));
    } else {
      left.addAll(findings);
    }
  }

  private static List<Finding> ofKind(FindingKind kind, List<Finding> findings) {
    return findings.stream().filter(finding -> finding.kind() == kind).toList();
  }

  private void planSnapshotDeletion(String persistenceId, List<Finding> findings) {
    Optional<StreamOwnership> row = reads.owner(persistenceId);
    if (!stopped) {
      left.addAll(findings);
    } else if (row.isEmpty() || hasDamageBesides(persistenceId, UNUSABLE_SNAPSHOTS)) {
      leave(findings, "not mended, since the actor's events are damaged or in another journal");
    } else {
      planUnlessStateIsLost(persistenceId, findings, row.get());
    }
  }

  /** Keeps the latest usable snapshot. A loss of state needs the operator's consent. */
  private void planUnlessStateIsLost(String id, List<Finding> findings, StreamOwnership row) {
    // The row's properties record deletions whose events the feed still keeps. For the actor,
    // these events are deleted and their numbers are used, even if their rows are lost.
    long highestStored = reads.get(keyspace -> keyspace.readHighestSequenceNr(id, row));
    long highest = KeptDeletions.usedTo(highestStored, row.properties());
    List<StoredSnapshot> snapshots = reads.get(keyspace -> keyspace.readSnapshots(id));
    SnapshotFallback fallback = new SnapshotFallback(reads, snapshots, highest);
    Optional<StoredSnapshot> kept = fallback.latestUsable();
    if (!consent.snapshots().contains(id)) {
      long deletedTo = KeptDeletions.deletedTo(row.deletedTo(), row.properties());
      Optional<String> loss = fallback.lossOfState(kept, deletedTo);
      if (loss.isPresent()) {
        leave(
            findings,
            "not mended, since %s; --give-up-snapshots deletes it all the same"
                .formatted(loss.get()));
        return;
      }
    }
    mends.add(new DeleteSnapshots(findings, snapshots, kept));
  }

  /** Clears an earlier owner's event after the head, where only the present owner may write. */
  private void planClearing(Finding finding) {
    Optional<StreamOwnership> row = reads.owner(finding.subject());
    if (!stopped) {
      left.add(finding);
    } else if (row.isEmpty()
        || hasDamageBesides(finding.subject(), EnumSet.of(FindingKind.EPOCHS_OUT_OF_ORDER))) {
      leave(finding, "not mended, since the stream is damaged");
    } else if (isStaleAfterHead(finding, row.get())) {
      mends.add(new ClearEvents(List.of(finding), row.get()));
    } else {
      leave(finding, "not mended, since a later owner has gone on after the event");
    }
  }

  private boolean isStaleAfterHead(Finding finding, StreamOwnership row) {
    long first = finding.first();
    List<StoredEvent> rows = readFirstOfBatch(finding.subject(), first);
    boolean isOwnerCertain = row.owners().size() <= 1; // Of several bids, any may have won.
    return isOwnerCertain
        && first > row.settledTo()
        && rows.size() == 1
        && rows.get(0).epoch() < row.epoch();
  }
}
