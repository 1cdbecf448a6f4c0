// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.Objects.requireNonNull;

import io.holdfast.cli.common.Plural;
import io.holdfast.cli.copy.EventDigest;
import io.holdfast.cli.importing.Choices.Mode;
import io.holdfast.cli.importing.Copy.Holder;
import io.holdfast.cli.importing.IdResult.Side;
import io.holdfast.cli.importing.ImportFinding.Kind;
import io.holdfast.cli.importing.SourceRows.UnreadableException;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to import or compare a persistence id. {@link ImportRun} calls {@link #run}, and adds
 * the result to its report. The id is an {@link Original} in the old tables (the <em>source</em>),
 * and a {@link Copy} in Holdfast (the <em>target</em>). Not thread-safe.
 *
 * <p>For example, the source has the events 1–120, and an earlier run has imported 1–100:
 *
 * <ol>
 *   <li>Compare the digests of the common events, 1–100. If that run's {@linkplain Fingerprints
 *       fingerprint} shows that their rows are unchanged, comparing event 100 is enough.
 *   <li>Write 101–120, then new snapshots, then deletions. Read the new events and snapshots back.
 *   <li>If the digests are still equal, store a fingerprint for the next run.
 * </ol>
 *
 * <p>After the first problem it writes nothing, but reads on to report all others. A dry run and a
 * verification never write.
 *
 * <p>Somebody else may have used the id in the target ({@link Holder#OTHER}), usually the
 * application after its move. If the source has nothing new, the sides are only compared. If only
 * the source has something new, that is imported. If both have, it is a <em>clash</em>, and nothing
 * is written.
 *
 * <p>The target has removed the rows up to {@link Copy#deletedTo}. Its actor has deleted the events
 * up to {@link Copy#hiddenTo}, which is higher while the feed keeps deleted events. In the source,
 * a snapshot makes up for missing events up to {@link Original#coveredTo}.
 */
final class IdImport {
  private final SourceTables tables;
  private final @Nullable Target target;
  private final Choices choices;
  private final Original original;
  private final Copy copy;
  private final String id;

  /** The first sequence number to compare. */
  private final long compareFrom;

  private final ImportFindings findings;
  private final SourceEvents sourceEvents;
  private final @Nullable StreamWrites writes; // null in a dry run or a verification
  private final EventDigest sourceDigest = new EventDigest();
  private final EventDigest targetDigest = new EventDigest();
  private long snapshotsWritten;
  private boolean targetHasLaterEvents;

  /**
   * @param target null for a dry run without a keyspace
   * @param compared the rows that an earlier run has found equal; only the last one is read again
   */
  private IdImport(
      SourceTables tables,
      @Nullable Target target,
      Choices choices,
      Original original,
      Copy copy,
      RowSum compared) {
    long readFrom = Math.max(original.deletedTo() + 1, compared.highest());
    this.tables = tables;
    this.target = target;
    this.choices = choices;
    this.original = original;
    this.copy = copy;
    this.id = original.listed().id();
    // The moved application may have deleted events that the source still has.
    this.compareFrom =
        copy.holder() == Holder.OTHER ? Math.max(readFrom, copy.deletedTo() + 1) : readFrom;
    this.findings = new ImportFindings(id);
    this.sourceEvents =
        new SourceEvents(tables, original, readFrom, compared, copy.highest(), choices, findings);
    this.writes =
        target == null || choices.mode() != Mode.IMPORT
            ? null
            : new StreamWrites(target, id, copy, original.deletedTo(), original.latestSnapshot());
  }

  /**
   * If the rows of an earlier run are unchanged, an import begins at the last of them. If it finds
   * a second writer or a difference there, it compares all events.
   *
   * @throws StorageException if the attempt has failed; it can be retried
   */
  static IdResult run(
      SourceTables tables, @Nullable Target target, Choices choices, Original original, Copy copy) {
    if (Math.max(original.deletedTo(), original.latestSnapshot()) > Limits.MAX_SEQUENCE_NR) {
      return IdResult.failed(
          original.listed().id(),
          Kind.TOO_LARGE,
          String.format(
              Locale.ROOT,
              "its deleted_to or a snapshot is above the highest sequence number, %,d; correct that row",
              Limits.MAX_SEQUENCE_NR));
    }
    if (choices.mode() == Mode.IMPORT && hasOnlyGrown(tables, original, copy)) {
      IdImport resumed =
          new IdImport(tables, target, choices, original, copy, original.listed().comparedRows());
      boolean areEqual = resumed.compareCommonEvents();
      if (areEqual && !resumed.hasSecondWriter()) {
        return resumed.storeFingerprint(resumed.importRest(), /* unreadTo= */ 0);
      }
    }
    IdImport fromStart = new IdImport(tables, target, choices, original, copy, RowSum.NONE);
    boolean areEqual = fromStart.compareCommonEvents();
    return areEqual
        ? fromStart.storeFingerprint(fromStart.importRest(), /* unreadTo= */ original.deletedTo())
        : fromStart.reportDifference();
  }

  /**
   * Whether the listed rows are those of the fingerprint, and perhaps later ones. Checksums of rows
   * can be added: the fingerprint's sum plus that of the later rows must be the listed sum.
   */
  private static boolean hasOnlyGrown(SourceTables tables, Original original, Copy copy) {
    ListedId listed = original.listed();
    RowSum compared = listed.comparedRows();
    boolean hasEventsToSkip = compared.highest() > original.deletedTo() + 1;
    return copy.holder() == Holder.IMPORT
        && hasEventsToSkip
        && compared.highest() <= copy.highest()
        && compared
            .plus(tables.keys().sum(listed, compared.highest(), Long.MAX_VALUE))
            .equals(listed.rows());
  }

  /**
   * Stores the fingerprint of an equal id. An id with two writers gets none, because the choice
   * between them depends on all its rows and snapshots.
   *
   * @param unreadTo the last deleted event whose row is not in the sum yet; 0 for none. The sum
   *     must cover all listed rows, and the old journal may not have removed the deleted ones
   */
  private IdResult storeFingerprint(IdResult result, long unreadTo) {
    if (target == null || writes == null) {
      return result;
    }
    boolean isOwnedByImport = writes.owns() || copy.holder() == Holder.IMPORT;
    if (result.equal() && !hasSecondWriter() && isOwnedByImport) {
      target
          .fingerprints()
          .store(
              id,
              sourceEvents.sum().plus(tables.keys().sum(original.listed(), 0, unreadTo)),
              original.deletedTo(),
              writes.owns() ? target.self() : copy.owner());
    }
    return result;
  }

  /** Whether two writers have written to the id at once, in the source. */
  private boolean hasSecondWriter() {
    return findings.has(Kind.DUPLICATE);
  }

  /** Step 1. Reads both sides up to the target's end, and returns whether they are equal. */
  private boolean compareCommonEvents() {
    for (EventRow event = sourceEvents.nextUpTo(copy.highest());
        event != null;
        event = sourceEvents.nextUpTo(copy.highest())) {
      if (event.sequenceNr() >= compareFrom) {
        sourceDigest.add(event);
      }
    }
    long to = copy.highest();
    if (copy.holder() == Holder.OTHER && !sourceEvents.hasNext()) {
      // The source ends here. The moved application's later events are no difference.
      to = Math.min(to, sourceHighest());
      targetHasLaterEvents = to < copy.highest();
    }
    if (target != null) {
      target.digest(id, Math.max(compareFrom, copy.deletedTo() + 1), to, targetDigest);
    }
    return sourceDigest.value().equals(targetDigest.value());
  }

  /** The source's last event, deletion or snapshot. Known when all events are read. */
  private long sourceHighest() {
    return Math.max(sourceEvents.lastRow(), Math.max(original.deletedTo(), original.coveredTo()));
  }

  private IdResult reportDifference() {
    if (tables.deletedTo(id) != original.deletedTo()) {
      throw new StorageException("its events were deleted meanwhile: run again", Effect.NONE);
    }
    String counts =
        String.format(
            Locale.ROOT,
            "the events from %d on differ (%,d in the old tables, %,d in Holdfast)",
            compareFrom,
            sourceDigest.value().events(),
            targetDigest.value().events());
    if (copy.holder() == Holder.OTHER) {
      clash(counts);
    } else {
      findings.problem(
          Kind.DIFFERENT,
          counts
              + "; imported events are never replaced: undo the change in the old tables (for a duplicate, delete the row that was not imported), or import"
              + " into a new keyspace");
    }
    return result();
  }

  private void clash(String detail) {
    findings.problem(
        Kind.CLASH,
        "somebody else uses this id in Holdfast, and %s; if that is not the moved application, import into another keyspace"
            .formatted(detail));
  }

  /** The common events are equal. Takes the stream over if necessary, and goes on to step 2. */
  private IdResult importRest() {
    if (copy.holder() == Holder.OTHER) {
      if (!isSourceAhead()) {
        return compareWithUsedCopy();
      } else if (isTargetAhead()) {
        clash("each side has changes that the other lacks");
        return result();
      }
      writeIfAllowed(StreamWrites::own); // Only the source is ahead: take the stream over.
    } else if (!copy.isLogged()) {
      // A killed run has only stored its last batch. Taking the stream over logs it.
      writeOrReport("the feed lacks the last imported events", StreamWrites::own);
    }
    return importChanges();
  }

  /** Step 2. */
  private IdResult importChanges() {
    long newEvents = importEvents();
    long highest = importHighestSequenceNr(newEvents);
    digestWrittenEvents(highest);
    NavigableMap<Long, Long> snapshots = importSnapshots(highest);
    importDeletions(snapshots);
    checkWrittenSnapshots(snapshots);
    if (original.latestSnapshot() > highest) {
      findings.problem(Kind.BEHIND, "the application has gone on during the run: run again");
    }
    return choices.mode() == Mode.DRY_RUN ? result() : compareDigests();
  }

  /** If this attempt has saved or deleted snapshots, reads the target's list back. */
  private void checkWrittenSnapshots(NavigableMap<Long, Long> expected) {
    boolean hasChangedThem =
        writes != null && !findings.hasProblem() && !expected.equals(copy.snapshots());
    if (hasChangedThem && !requireNonNull(target).snapshotTimes(id).equals(expected)) {
      findings.problem(Kind.DIFFERENT, "Holdfast has other snapshots than were written: run again");
    }
  }

  /** Deletes the events that the source has deleted, and all snapshots but the given ones. */
  private void importDeletions(NavigableMap<Long, Long> snapshots) {
    if (original.deletedTo() > copy.deletedTo()) {
      writeOrReport(
          "events up to %s are deleted".formatted(original.deletedTo()), StreamWrites::delete);
    }
    for (long sequenceNr : copy.snapshots().keySet()) {
      if (!snapshots.containsKey(sequenceNr)) {
        writeOrReport(
            "snapshot %s is deleted".formatted(sequenceNr),
            stream -> stream.deleteSnapshot(sequenceNr));
      }
    }
  }

  /** Whether the source has later events, deletions or snapshots than the target. */
  private boolean isSourceAhead() {
    long latest = copy.snapshots().isEmpty() ? -1 : copy.snapshots().lastKey();
    return sourceEvents.hasNext()
        || sourceHighest() > copy.highest()
        || original.deletedTo() > copy.hiddenTo()
        || original.latestSnapshot() > Math.max(latest, copy.hiddenTo());
  }

  private boolean isTargetAhead() {
    boolean hasOwnSnapshotWithoutEvents =
        copy.highest() == 0
            && !original.snapshots().keySet().containsAll(copy.snapshots().keySet());
    return targetHasLaterEvents
        || copy.hasProperties()
        || copy.hiddenTo() > original.deletedTo()
        || hasOwnSnapshotWithoutEvents;
  }

  /** Compares only what both sides have: the application may have deleted or replaced the rest. */
  private IdResult compareWithUsedCopy() {
    long lastOfSource = sourceEvents.lastRow();
    boolean hasTargetDeletedAll = lastOfSource > 0 && lastOfSource <= copy.deletedTo();
    if (hasTargetDeletedAll) {
      findings.add(
          Kind.CLASH,
          /* problem= */ choices.mode() != Mode.VERIFY,
          /* sequenceNr= */ null,
          "Holdfast has deleted the events up to %s, so nothing shows whether they were those of the old tables"
              .formatted(copy.deletedTo()));
    }
    original.snapshots().forEach(this::digestSnapshotIfCommon);
    return compareDigests();
  }

  private void digestSnapshotIfCommon(long sequenceNr, long time) {
    if (targetHasSnapshot(sequenceNr, time)) {
      SnapshotRow ofSource = digestSourceSnapshot(sequenceNr);
      if (ofSource != null) {
        digestTargetSnapshot(sequenceNr);
      }
    }
  }

  private boolean targetHasSnapshot(long sequenceNr, long time) {
    Long timeInTarget = copy.snapshots().get(sequenceNr);
    return timeInTarget != null && timeInTarget == time;
  }

  /** Writes the source's remaining events, and returns their number. */
  private long importEvents() {
    long common = sourceDigest.value().events();
    for (EventRow event = sourceEvents.nextUpTo(Long.MAX_VALUE);
        event != null;
        event = sourceEvents.nextUpTo(Long.MAX_VALUE)) {
      EventRow next = event;
      sourceDigest.add(next);
      writeIfAllowed(stream -> stream.add(next));
    }
    return sourceDigest.value().events() - common;
  }

  /** Moves the target on to the highest sequence number that it must have, and returns that. */
  private long importHighestSequenceNr(long newEvents) {
    long known = Math.max(copy.highest(), Math.max(sourceEvents.lastRow(), original.deletedTo()));
    // A snapshot may be beyond the last event. The actor goes on after it, so the stream must too.
    long highest = Math.max(known, original.coveredTo());
    sourceEvents.checkGap(known + 1, highest); // Reports these numbers, if any, as missing.
    if (highest > copy.highest()) {
      writeOrReport(
          "%s new, and the highest sequence number is %s instead of %s"
              .formatted(Plural.of(newEvents, "event is", "events are"), highest, copy.highest()),
          stream -> stream.advanceTo(highest));
    }
    return highest;
  }

  /** Reads the new events back from the target. */
  private void digestWrittenEvents(long highest) {
    if (writes != null && writes.written() > 0 && !findings.hasProblem()) {
      long first = Math.max(copy.highest(), writes.deletedTo()) + 1;
      requireNonNull(target).digest(id, first, highest, targetDigest);
    }
  }

  /** Returns the timestamps of the snapshots that the target must have. */
  private NavigableMap<Long, Long> importSnapshots(long highest) {
    NavigableMap<Long, Long> times = new TreeMap<>();
    for (Map.Entry<Long, Long> key : original.snapshots().headMap(highest, true).entrySet()) {
      Long time = importSnapshot(key.getKey(), key.getValue());
      if (time != null) {
        times.put(key.getKey(), time);
      }
    }
    return times;
  }

  /** Returns the timestamp that the target must have; null if the snapshot could not be read. */
  private @Nullable Long importSnapshot(long sequenceNr, long time) {
    boolean isInTarget = targetHasSnapshot(sequenceNr, time);
    if (isInTarget && writes != null) {
      return time; // An import trusts an equal timestamp. The other modes also compare the bytes.
    }
    SnapshotRow snapshot = digestSourceSnapshot(sequenceNr);
    if (snapshot == null) {
      return null;
    } else if (isInTarget) {
      digestTargetSnapshot(sequenceNr);
      return time;
    }
    save(snapshot);
    return snapshot.timestampMillis();
  }

  private void save(SnapshotRow snapshot) {
    choices
        .limits()
        .problem(snapshot)
        .ifPresent(problem ->
            findings.add(Kind.TOO_LARGE, /* problem= */ true, snapshot.sequenceNr(), problem));
    writeOrReport(
        "snapshot %s is new".formatted(snapshot.sequenceNr()),
        stream -> {
          stream.save(snapshot, choices.limits().chunkBytes());
          snapshotsWritten++;
          digestTargetSnapshot(snapshot.sequenceNr());
        });
  }

  /** Returns the snapshot that it has added; null if that is unreadable, or deleted meanwhile. */
  private @Nullable SnapshotRow digestSourceSnapshot(long sequenceNr) {
    try {
      SnapshotRow snapshot = tables.snapshot(id, sequenceNr);
      if (snapshot != null) {
        sourceDigest.add(snapshot);
      }
      return snapshot;
    } catch (UnreadableException e) {
      findings.add(
          Kind.UNREADABLE, /* problem= */ true, sequenceNr, "the snapshot: " + e.getMessage());
      return null;
    }
  }

  private void digestTargetSnapshot(long sequenceNr) {
    requireNonNull(target).snapshot(id, sequenceNr).ifPresent(targetDigest::add);
  }

  /** An import makes the change, a verification reports it as missing, a dry run ignores it. */
  private void writeOrReport(String description, Consumer<StreamWrites> change) {
    if (choices.mode() == Mode.VERIFY) {
      findings.problem(Kind.BEHIND, description + "; run the import again");
    }
    writeIfAllowed(change);
  }

  private void writeIfAllowed(Consumer<StreamWrites> change) {
    if (writes != null && !findings.hasProblem()) {
      change.accept(writes);
    }
  }

  private IdResult compareDigests() {
    if (!findings.hasProblem() && !sourceDigest.value().equals(targetDigest.value())) {
      findings.problem(
          Kind.DIFFERENT,
          "the bytes of a snapshot or of a new event differ; check the keyspace with holdfast verify");
    }
    return result();
  }

  private IdResult result() {
    boolean isEqual = !findings.hasProblem() && sourceDigest.value().equals(targetDigest.value());
    boolean isContinued = targetHasLaterEvents && !findings.hasProblem();
    return new IdResult(
        id,
        isEqual,
        isContinued,
        compareFrom,
        Side.of(sourceDigest),
        Side.of(targetDigest),
        writes == null ? 0 : writes.written(),
        snapshotsWritten,
        findings.all());
  }
}
